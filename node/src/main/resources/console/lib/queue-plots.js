// @ts-check
import { get } from './api.js';
import { count, perSecond } from './format.js';
import { html } from './html.js';
import './plot.js';

const KEPT_SECONDS = 3600;
/** Labels of the lines, by field of QueuePartition. */
const RECORDS = { ready: 'Ready', leased: 'Leased', waiting: 'Waiting', parked: 'Parked' };
const RATES = { producedPerSecond: 'Written', settledPerSecond: 'Settled' };

/** Plots of a queue group in the last hour. */
export class QueuePlots {
  /** @type {{time: number, sums: Object<string, number>}[]} sums over all partitions, oldest first */
  #samples = [];

  /** Loads what the nodes have kept. @param {string} topic @param {string} group @param {AbortSignal} signal */
  async load(topic, group, signal) {
    /** @type {{samples: {time: string, backlog: Object<string, string>}[]}} */
    const { samples } = await get('/v1/backlogs/history', { topic, group }, signal);
    const earlier = samples.map(({ time, backlog }) => {
      const [records, leased, waiting, parked, producedPerSecond, settledPerSecond] =
        ['records', 'leased', 'waiting', 'parked', 'producedPerSecond', 'finishedPerSecond'].map((field) => Number(backlog[field]));
      return { time: Date.parse(time) / 1000, sums: { ready: records - leased - waiting - parked, leased, waiting, parked, producedPerSecond, settledPerSecond } };
    });
    this.#samples.unshift(...earlier.filter((one) => one.time < (this.#samples[0]?.time ?? Infinity)));
  }

  /** @param {Object<string, unknown>[]} partitions as the API describes them now */
  add(partitions) {
    if (partitions.some((one) => one.error)) {
      return; // the sums would look like progress
    }
    const time = Date.now() / 1000;
    const sums = Object.keys({ ...RECORDS, ...RATES }).map((field) => [field, partitions.reduce((sum, one) => sum + Number(one[field]), 0)]);
    this.#samples = this.#samples.filter((one) => one.time > time - KEPT_SECONDS && one.time < time);
    this.#samples.push({ time, sums: Object.fromEntries(sums) });
  }

  view() {
    return html`<section class="plots" aria-label="The last hour">
      ${this.#plot('Records that are not settled', RECORDS, count)}
      ${this.#plot('Records per second', RATES, perSecond)}
    </section>`;
  }

  /** @param {string} title @param {Object<string, string>} lines @param {(value: number) => string} unit */
  #plot(title, lines, unit) {
    const times = this.#samples.map((one) => one.time);
    const series = Object.entries(lines).map(([field, label]) => ({ label, times, values: this.#samples.map((one) => (Number.isNaN(one.sums[field]) ? null : one.sums[field])) }));
    return html`<figure><figcaption>${title}</figcaption>
      <time-plot .unit=${unit} .series=${series} aria-label=${title}></time-plot></figure>`;
  }
}
