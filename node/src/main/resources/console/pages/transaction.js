// @ts-check
import { allowed } from '../lib/access.js';
import { describe, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { counted, duration, seconds, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { empty, figure, table } from '../lib/table.js';
import { age, lastResult, stateBadge } from '../lib/transaction.js';

/**
 * @typedef {import('../lib/transaction.js').Transaction} Transaction
 * @typedef {{transaction: Transaction, partitions: {topic: string, partition: number}[], consumerGroups: string[]}} Description
 * @typedef {{kind: string, name: string, link: string}} Participant
 */

/** @type {import('../lib/table.js').Column<Participant>[]} */
const COLUMNS = [
  { head: 'Participant', cell: (one) => html`<a href=${one.link}>${one.name}</a>` },
  { head: 'Kind', cell: (one) => one.kind },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [id] = page.names;
  /** @type {Description | undefined} */
  let state;
  let mayAbort = false;

  const reload = page.every(3, async (signal) => {
    state = await describe('transactions', { id }, signal);
  });
  allowed({ abort: ['ALTER', 'PRODUCER', id] }).then((answer) => { mayAbort = answer.abort; page.draw(); }, () => {});

  /** @param {Description} described */
  const view = (described) => html`
    <p class="path"><a href="#/transactions">Transactions</a></p>
    <div class="title"><h1>${id}</h1>
      ${mayAbort && described.transaction.state === 'OPEN'
    ? html`<button class="danger" @click=${() => abort(described.transaction, reload)}>Abort</button>` : nothing}
    </div>
    ${figures(described.transaction)}
    <h2>Participants</h2>
    ${described.transaction.state === 'IDLE' ? empty('No transaction is active.')
    : table('Participants', COLUMNS, participants(described), (one) => `${one.kind} ${one.name}`)}`;

  page.show(() => (state === undefined ? html`<h1>${id}</h1><p class="loading">Loading…</p>` : view(state)));
}

/** @param {Transaction} transaction */
function figures(transaction) {
  return html`<section class="figures" aria-label="Now">
    ${figure('State', stateBadge(transaction))}
    ${figure('Age', transaction.beginTime ? duration(age(transaction)) : '–', `timeout ${duration(seconds(transaction.timeout))}`)}
    ${figure('Last result', lastResult(transaction))}
    ${figure('Last used', time(transaction.useTime))}
    ${figure('Coordinator', `Node ${transaction.coordinatorNode}`)}
  </section>`;
}

/**
 * @param {Description} described
 * @returns {Participant[]}
 */
function participants({ partitions, consumerGroups }) {
  return [
    ...partitions.map(({ topic, partition }) => ({ kind: 'partition', name: `${topic}/${partition}`, link: `#/topics/${topic}` })),
    ...consumerGroups.map((name) => ({ kind: 'consumer group', name, link: `#/groups/${encodeURIComponent(name)}` })),
  ];
}

/**
 * Names the transaction by its number, because the producer may begin the next one while the dialog is open.
 * @param {Transaction} transaction
 * @param {() => unknown} done
 */
function abort({ id, number, participants: all }, done) {
  ask({
    title: `Abort the transaction of ${id}`,
    command: () => holdfast(['transaction', 'abort', id], { number }),
    plan: async () => `This discards the work of the transaction in ${counted(all, 'participant')}. Its producer gets an error, and can begin the next one.`,
    action: 'Abort',
    isDangerous: true,
    run: async () => {
      const { aborted } = await post('/v1/transactions:expire', { id, number });
      done();
      return aborted ? undefined : 'The transaction had already ended.';
    },
  });
}
