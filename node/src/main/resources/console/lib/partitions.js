import { get } from './api.js';
import { minus } from './format.js';

/** Shorter times give rates that jump. */
const RATE_SECONDS_MIN = 2;

/**
 * @typedef {object} PartitionState
 * @property {string} topic
 * @property {number} partition
 * @property {string} start first offset that is stored
 * @property {string} end offset of the next record
 * @property {number} records how many of the offsets between them have a record
 * @property {boolean} isUpperBound whether there can be fewer records
 * @property {string} [stableOffset] where readers stop, if an open transaction holds them back
 * @property {string} [oldestTransaction] id of that transaction; empty if the user may not see it
 * @property {number} bytes on the disk of one replica
 * @property {number | undefined} rate records per second since an earlier load
 * @property {{node: number, role: string, end: string, damage: string}[]} replicas
 */

/** Offsets, sizes and rates of partitions, from what all nodes say about their replicas. */
export class PartitionStates {
  /** @type {Map<string, PartitionState>} */
  #states = new Map();
  /** By topic, in order. @type {Map<string, PartitionState[]>} */
  #topics = new Map();
  /** For rates: an earlier offset of each partition, and when it was loaded. */
  #before = new Map();

  /** @param {string[]} topics */
  async load(topics, signal) {
    const query = { replicas: true, topics };
    const first = await get('/v1/cluster', query, signal);
    const others = first.nodes.filter((one) => one.reachable && one.node.nodeId !== first.header.nodeId);
    const answers = await Promise.allSettled(others.map((one) =>
      get('/v1/cluster', { ...query, nodeId: one.node.nodeId }, signal)));
    const states = new Map();
    for (const answer of [first, ...answers.flatMap((one) => one.value ?? [])]) {
      answer.replicas.forEach((replica) => add(states, answer.header.nodeId, replica));
    }
    const now = performance.now() / 1000;
    states.forEach((state, key) => this.#measure(state, key, now));
    this.#states = states;
    this.#topics = new Map(topics.map((topic) => [topic, []]));
    states.forEach((state) => this.#topics.get(state.topic).push(state));
    this.#topics.forEach((all) => all.sort((a, b) => a.partition - b.partition));
  }

  #measure(state, key, now) {
    const before = this.#before.get(key);
    if (before === undefined || now - before.now >= RATE_SECONDS_MIN) {
      state.rate = before === undefined ? undefined : Math.max(0, minus(state.end, before.end)) / (now - before.now);
      this.#before.set(key, { now, end: state.end });
    } else {
      state.rate = this.#states.get(key)?.rate;
    }
  }

  /** @returns {PartitionState[]} in order */
  of(topic) {
    return this.#topics.get(topic) ?? [];
  }

  /** The sums of a topic; undefined if nothing is known. */
  total(topic) {
    const all = this.of(topic);
    return all.length === 0 ? undefined : {
      records: all.reduce((sum, one) => sum + one.records, 0),
      isUpperBound: all.some((one) => one.isUpperBound),
      bytes: all.reduce((sum, one) => sum + one.bytes, 0),
      rate: all.some((one) => one.rate === undefined) ? undefined : all.reduce((sum, one) => sum + one.rate, 0),
    };
  }
}

/** The leader knows the end of the log. If there is none, the replica with the longest log does. */
function add(states, node, status) {
  const { partition: { topic, partition }, role, logStartOffset, highWatermark, stableOffset, oldestTransaction, bytesOnDisk, damage, tier } = status;
  // A node counts only if the request names topics.
  const records = Number(status.records ?? minus(highWatermark, logStartOffset) - Number(status.skippedOffsets ?? 0));
  const isUpperBound = status.records === undefined || status.recordsIsUpperBound;
  const key = `${topic}/${partition}`;
  const known = states.get(key) ?? { topic, partition, start: '0', end: '0', records: 0, isUpperBound: false, bytes: 0, replicas: [] };
  const isBetter = role === 'LEADER'
    || (!known.replicas.some((one) => one.role === 'LEADER') && minus(highWatermark, known.end) >= 0);
  known.replicas.push({ node, role, end: highWatermark, damage, tier });
  states.set(key, isBetter
    ? { ...known, start: logStartOffset, end: highWatermark, records, isUpperBound, stableOffset, oldestTransaction, tier, bytes: Number(bytesOnDisk) }
    : known);
}
