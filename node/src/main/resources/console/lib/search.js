// @ts-check
import { explain } from './page.js';
import { rangesOf, read } from './ranges.js';
import { decodeAll, matches } from './record.js';

/** The search stops after this many matches, until it is resumed. */
const PORTION = 100;

/** @param {import('./ranges.js').Range[]} ranges */
const size = (ranges) => ranges.reduce((sum, { from, until }) => sum + until - from, 0n);

/** Looks for a text in all records that a topic has when the search begins, one partition after the other. It can stop and go on. */
export class Search {
  /** Number of records that were compared. */
  looked = 0;
  /** @type {import('./ranges.js').Range[] | undefined} what is left to read */
  #ranges;
  #total = 0n;
  /** @type {AbortController | undefined} */
  #running;

  /**
   * @param {string} topic
   * @param {{from: string, partitions?: string}} start as for Follow
   * @param {string} text in lower case
   * @param {{record: (record: import('./ranges.js').Stored) => void, problem: (message: string) => void, change: () => void}} listener
   */
  constructor(topic, start, text, listener) {
    this.topic = topic;
    this.start = start;
    this.text = text;
    this.listener = listener;
  }

  get isPaused() {
    return this.#running === undefined;
  }

  /** Whether every record was compared. */
  get isComplete() {
    return this.#ranges !== undefined && size(this.#ranges) === 0n;
  }

  /** The share of the offsets that were searched. Rounded down to a percent, so that only a complete search has 1. */
  get progress() {
    if (this.#ranges === undefined) {
      return 0;
    }
    return this.isComplete ? 1 : Number(100n * (this.#total - size(this.#ranges)) / this.#total) / 100;
  }

  async resume() {
    const running = new AbortController();
    this.#running = running;
    this.listener.change();
    try {
      await this.#portion(running.signal);
    } catch (failure) {
      if (!running.signal.aborted) {
        this.listener.problem(explain(failure));
      }
    }
    if (this.#running === running) {
      this.pause();
    }
  }

  /** @param {AbortSignal} signal */
  async #portion(signal) {
    if (this.#ranges === undefined) {
      const ranges = await rangesOf(this.topic, this.start, signal);
      signal.throwIfAborted();
      this.#ranges = ranges;
      this.#total = size(ranges);
    }
    let found = 0;
    for (const range of this.#ranges) {
      while (range.from < range.until) {
        const { records, next } = await read(range, signal);
        await decodeAll(records);
        signal.throwIfAborted();
        for (const record of records) {
          this.looked++;
          if (matches(record, this.text)) {
            this.listener.record(record);
            if (++found === PORTION) {
              range.from = BigInt(record.offset) + 1n;
              return;
            }
          }
        }
        range.from = next;
        this.listener.change();
      }
    }
  }

  pause() {
    this.#running?.abort();
    this.#running = undefined;
    this.listener.change();
  }
}
