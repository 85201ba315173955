// @ts-check
import { Follow } from './follow.js';
import { explain } from './page.js';
import { lastRecords, rangesOf } from './ranges.js';

/** Number of stored records that come before the new ones. */
export const LAST = 50;
/** Most new records that are kept while the stored ones load. */
const EARLY_MAX = 10_000;

/** @typedef {import('./ranges.js').Stored} Stored */

/**
 * The last records of a topic, and then the new ones. The stream of new records opens first, so that no record falls between the two.
 * It has the operations of Follow.
 */
export class LastAndNew {
  #follow;
  #listener;
  #signal;
  #hasBegun = false;
  /** @type {Stored[] | undefined} new records that have come while the stored ones load; undefined after that */
  #early = [];
  /** @type {Map<number, bigint>} by partition, the first offset that counts as new */
  #ends = new Map();

  /**
   * @param {string} topic
   * @param {string} partitions the number of one, or empty for all
   * @param {ConstructorParameters<typeof Follow>[2]} listener
   * @param {AbortSignal} signal ends the load of the stored records
   */
  constructor(topic, partitions, listener, signal) {
    this.#listener = listener;
    this.#signal = signal;
    this.#follow = new Follow(topic, { from: 'latest', partitions }, {
      ...listener,
      record: (record) => this.#add(/** @type {Stored} */ (record)),
      change: () => {
        if (!this.#hasBegun) {
          this.#hasBegun = true;
          this.#load(topic, partitions);
        }
        listener.change();
      },
    });
  }

  get isLoading() {
    return this.#early !== undefined;
  }

  get isOpen() {
    return this.#follow.isOpen && !this.isLoading;
  }

  get isPaused() {
    return this.#follow.isPaused;
  }

  resume() {
    this.#follow.resume();
  }

  pause() {
    this.#follow.pause();
  }

  /** @param {string} topic @param {string} partitions */
  async #load(topic, partitions) {
    try {
      const ranges = await rangesOf(topic, { from: 'earliest', partitions }, this.#signal);
      const last = await lastRecords(ranges, LAST, this.#signal);
      this.#signal.throwIfAborted();
      last.forEach((record) => this.#listener.record(record));
      this.#ends = new Map(ranges.map((range) => [range.partition, range.until]));
    } catch (failure) {
      if (this.#signal.aborted) {
        return;
      }
      this.#listener.problem(`The stored records could not be read. ${explain(failure)}`);
    }
    const early = this.#early ?? [];
    this.#early = undefined;
    early.forEach((record) => this.#add(record));
    this.#listener.change();
  }

  /** @param {Stored} record */
  #add(record) {
    if (this.#early === undefined) {
      if (BigInt(record.offset) >= (this.#ends.get(record.partition) ?? 0n)) {
        this.#listener.record(record);
      }
    } else if (this.#early.push(record) > EARLY_MAX) {
      this.#early.shift();
    }
  }
}
