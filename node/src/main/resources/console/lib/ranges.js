// @ts-check
import { ApiError, call, checkItems, get, path } from './api.js';

/** Partitions that are read at the same time. Browsers open six connections to a node, and the stream of new records needs one. */
const READS_MAX = 4;

/**
 * @typedef {{partition: number, offset: string, appendTime: string, record: object}} Stored a record as the API writes it
 * @typedef {{topic: string, partition: number, from: bigint, until: bigint}} Range offsets of a partition, without `until`
 */

/**
 * What a topic has now, from a position on.
 * @param {string} topic
 * @param {{from: string, partitions?: string}} start as for Follow
 * @param {AbortSignal} signal
 * @returns {Promise<Range[]>}
 */
export async function rangesOf(topic, start, signal) {
  const numbers = start.partitions ? [Number(start.partitions)]
    : [...Array((await get(path`/v1/topics/${topic}`, {}, signal)).topic.config.partitions).keys()];
  const from = await offsets(topic, numbers, start.from, signal);
  const until = await offsets(topic, numbers, 'latest', signal);
  return numbers.map((partition, i) => ({ topic, partition, from: from[i] < until[i] ? from[i] : until[i], until: until[i] }));
}

/**
 * @param {string} topic
 * @param {number[]} numbers of partitions
 * @param {string} at
 * @param {AbortSignal} signal
 * @returns {Promise<bigint[]>}
 */
async function offsets(topic, numbers, at, signal) {
  const body = { partitions: numbers.map((partition) => ({ topic, partition })) };
  /** @type {{offsets: {offset: string}[]}} */
  const answer = await call('POST', '/v1/offsets:lookup', { query: { at }, body, signal });
  checkItems(answer.offsets);
  return answer.offsets.map((one) => BigInt(one.offset));
}

/**
 * The first records of a range that is not empty, and where to go on. Skips records that were deleted meanwhile.
 * @param {Range} range
 * @param {AbortSignal} signal
 * @returns {Promise<{records: Stored[], next: bigint}>}
 */
export async function read({ topic, partition, from, until }, signal) {
  let records = [];
  let next;
  try {
    const page = await get(path`/v1/topics/${topic}/partitions/${partition}/records`, { 'start.offset': from, untilOffset: until }, signal);
    records = page.records;
    next = BigInt(page.nextOffset);
  } catch (failure) {
    if (!(failure instanceof ApiError && failure.reason === 'OFFSET_OUT_OF_RANGE')) {
      throw failure;
    }
    [next] = await offsets(topic, [partition], 'earliest', signal);
  }
  if (next <= from) {
    throw new Error(`Load the page again: partition ${partition} does not have the offsets ${from} to ${until - 1n} any more.`);
  }
  return { records, next: next < until ? next : until };
}

/**
 * The records of the ranges that were written last, oldest first.
 * @param {Range[]} ranges
 * @param {number} wanted how many
 * @param {AbortSignal} signal
 */
export async function lastRecords(ranges, wanted, signal) {
  /** @type {Stored[]} */
  let last = [];
  const left = [...ranges];
  await Promise.all(Array.from({ length: READS_MAX }, async () => {
    for (let range = left.pop(); range !== undefined; range = left.pop()) {
      const found = await lastOf(range, wanted, signal);
      // The sort is stable, so records of a partition with the same time stay in order.
      last = [...last, ...found].sort((a, b) => Date.parse(a.appendTime) - Date.parse(b.appendTime)).slice(-wanted);
    }
  }));
  return last;
}

/**
 * Looks further and further back, because a compacted partition has fewer records than offsets.
 * @param {Range} range
 * @param {number} wanted
 * @param {AbortSignal} signal
 */
async function lastOf(range, wanted, signal) {
  /** @type {Stored[]} */
  let last = [];
  for (let until = range.until, step = BigInt(wanted); until > range.from && last.length < wanted; until -= step, step *= 4n) {
    /** @type {Stored[]} */
    let earlier = [];
    for (let from = until - step > range.from ? until - step : range.from; from < until;) {
      const { records, next } = await read({ ...range, from, until }, signal);
      earlier = [...earlier, ...records].slice(-wanted);
      from = next;
    }
    last = [...earlier, ...last].slice(-wanted);
  }
  return last;
}
