// @ts-check
import { get, list } from '../lib/api.js';
import { count, duration, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { empty } from '../lib/table.js';
import { age, lastResult, stateBadge } from '../lib/transaction.js';

/** @typedef {import('../lib/transaction.js').Transaction} Transaction */

/** @type {import('../lib/table.js').Column<Transaction>[]} */
const COLUMNS = [
  { head: 'Transactional id', cell: (one) => html`<a href="#/transactions/${encodeURIComponent(one.id)}"><strong>${one.id}</strong></a>` },
  { head: 'State', cell: stateBadge },
  { head: 'Age', number: true, hint: 'Since the active transaction began', value: age, cell: (one) => (one.beginTime ? duration(age(one)) : '–') },
  { head: 'Participants', number: true, hint: 'Partitions and consumer groups', value: (one) => one.participants, cell: (one) => count(one.participants) },
  { head: 'Last result', cell: lastResult },
  { head: 'Last used', cell: (one) => time(one.useTime) },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  /** @type {Transaction[] | undefined} */
  let all;
  let isComplete = true;
  const rows = new LongList(page, 'transactional ids', (one) => /** @type {Transaction} */ (one).id);

  page.every(5, async (signal) => {
    const first = await get('/v1/transactions', {}, signal);
    isComplete = !first.nextPageToken;
    /** @type {Transaction[]} */
    const active = isComplete ? [] : await list('/v1/transactions', 'transactions', { active: true }, signal);
    /** @type {Transaction[]} */
    const found = [...new Map([...first.transactions, ...active].map((one) => [one.id, one])).values()];
    all = found.toSorted((a, b) => age(b) - age(a));
  });

  page.show(() => html`
    <h1>Transactions</h1>
    <p class="lead">Readers of a partition wait at the first record of its oldest open transaction.</p>
    ${isComplete ? nothing : html`<p>This page has the active ids, and only the first of the others. <code>holdfast transaction list</code> prints all.</p>`}
    ${all === undefined ? html`<p class="loading">Loading…</p>`
    : all.length === 0 ? empty('No transactional ids yet.', html`<p>An id begins with its first transactional producer.</p>`)
      : rows.view(all, COLUMNS)}`);
}
