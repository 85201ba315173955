// @ts-check
import { bytes, count } from './format.js';
import { html, nothing } from './html.js';
import { badge, table } from './table.js';

/**
 * @typedef {object} ReplicaTier
 * @property {string} [localStartOffset]
 * @property {string} [objects]
 * @property {string} [bytes]
 * @property {string} [problem]
 * @property {string[]} [damagedObjects]
 */
/** @typedef {{ topic: string, partition: number, tier?: ReplicaTier, replicas: { tier?: ReplicaTier }[] }} PartitionState */

/** Any replica can have met a damaged object. @param {PartitionState} state */
function health(state) {
  const texts = new Set(state.replicas.flatMap(({ tier }) => [tier?.problem ?? '', ...(tier?.damagedObjects ?? [])]).filter(Boolean));
  return texts.size === 0 ? badge('fine', 'good') : [...texts].map((text) => html`<p>${badge('failed', 'bad')} ${text}</p>`);
}

/** @type {{ head: string, number?: boolean, hint?: string, cell: (state: PartitionState) => unknown }[]} */
const columns = [
  { head: 'Partition', cell: (state) => `${state.topic}/${state.partition}` },
  { head: 'First local offset', number: true, hint: 'Earlier records are only in the tier', cell: (state) => count(state.tier?.localStartOffset ?? 0) },
  { head: 'Objects', number: true, cell: (state) => count(state.tier?.objects ?? 0) },
  { head: 'Size', number: true, cell: (state) => bytes(state.tier?.bytes ?? 0) },
  { head: 'State', cell: health },
];

/** What the partitions of a topic have in the tier. Nothing if the topic does not use it. @param {PartitionState[]} states */
export function tierSection(states) {
  const tiered = states.filter((state) => state.tier);
  return tiered.length === 0 ? nothing : html`<h2>Tier</h2>${table('Tier', columns, tiered, (/** @type {PartitionState} */ state) => state.partition)}`;
}
