// @ts-check
import { list } from '../lib/api.js';
import { command } from '../lib/command.js';
import { argumentText, exchangeLink, flags, id, queueLink, typeOf } from '../lib/exchange.js';
import { count } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { empty } from '../lib/table.js';

/**
 * @typedef {import('../lib/exchange.js').Exchange} Exchange
 * @typedef {import('../lib/exchange.js').Binding} Binding
 * @typedef {{ready: string, held: string, consumers: number}} Counts
 * @typedef {{queue: import('../lib/exchange.js').Queue, counts?: Counts, error?: {message: string}}} Status
 */

const SOURCES_SHOWN = 3;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  /** @type {Exchange[] | undefined} */
  let exchanges;
  /** @type {Status[] | undefined} */
  let queues;
  let bindings = summary([]);
  const exchangeRows = new LongList(page, 'exchanges', (one) => idOf(/** @type {Exchange} */ (one)));
  const queueRows = new LongList(page, 'declared queues', (one) => idOf(/** @type {Status} */ (one).queue.declaration));

  page.every(10, async (signal) => {
    const [found, bound] = await Promise.all([list('/v1/exchanges', 'exchanges', {}, signal), list('/v1/bindings', 'bindings', {}, signal)]);
    exchanges = found;
    bindings = summary(bound);
  });
  page.every(5, async (signal) => {
    queues = await list('/v1/queues', 'queues', { withCounts: true }, signal);
  });

  /** @param {Exchange} exchange */
  const bindingsOf = (exchange) => bindings.counts.get(idOf(exchange)) ?? 0;
  /** @type {import('../lib/table.js').Column<Exchange>[]} */
  const exchangeColumns = [
    { head: 'Exchange', cell: (one) => html`<strong>${exchangeLink(one.namespace, one.name)}</strong>${flags(one)}` },
    { head: 'Namespace', cell: (one) => html`<span class="text">${one.namespace}</span>` },
    { head: 'Type', cell: typeOf },
    { head: 'Bindings', number: true, value: bindingsOf, cell: (one) => count(bindingsOf(one)) },
    { head: 'Arguments', cell: (one) => argumentText(one.arguments) },
  ];
  /** @type {import('../lib/table.js').Column<Status>[]} */
  const queueColumns = [
    { head: 'Queue', cell: ({ queue }) => html`<strong>${queueLink(queue)}</strong>${flags(queue.declaration)}` },
    { head: 'Namespace', cell: ({ queue }) => html`<span class="text">${queue.declaration.namespace}</span>` },
    counted('Ready', 'ready', 'Messages that wait for a consumer'),
    counted('Held', 'held', 'Messages that consumers have not settled yet'),
    counted('Consumers', 'consumers', 'On all nodes'),
    { head: 'Stored in', cell: place },
    { head: 'Bound to', cell: ({ queue }) => sources(queue.declaration.namespace, bindings.sources.get(idOf(queue.declaration))) },
    { head: 'Arguments', cell: ({ queue }) => argumentText(queue.declaration.arguments) },
  ];

  const loading = html`<p class="loading">Loading…</p>`;
  page.show(() => html`
    <h1>Exchanges</h1>
    <p class="lead">Clients of AMQP and STOMP publish to an exchange. It copies each message to the queues that are bound to it.</p>
    ${exchanges === undefined ? loading : exchanges.length === 0 ? empty('No exchanges.') : exchangeRows.view(exchanges, exchangeColumns)}
    <h2>Declared queues</h2>
    ${queues === undefined ? loading
    : queues.length === 0 ? empty('No declared queues yet.', html`<p>A client declares them, or you do:</p>`, command('holdfast declared-queue create billing'))
      : queueRows.view(queues, queueColumns)}`);
}

/** @param {{namespace: string, name: string}} declared */
const idOf = ({ namespace, name }) => id(namespace, name);

/** The number of bindings from each exchange, and the exchanges that each queue is bound to. @param {Binding[]} bindings */
function summary(bindings) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  /** @type {Map<string, Set<string>>} */
  const bound = new Map();
  for (const { namespace, source, queue } of bindings) {
    counts.set(id(namespace, source), (counts.get(id(namespace, source)) ?? 0) + 1);
    if (queue !== undefined) {
      bound.set(id(namespace, queue), (bound.get(id(namespace, queue)) ?? new Set()).add(source));
    }
  }
  return { counts, sources: bound };
}

/**
 * @param {string} head
 * @param {keyof Counts} field
 * @param {string} hint
 * @returns {import('../lib/table.js').Column<Status>}
 */
function counted(head, field, hint) {
  return {
    head,
    hint,
    number: true,
    value: ({ counts }) => Number(counts?.[field] ?? 0),
    cell: ({ counts, error }) => (counts ? count(counts[field]) : html`<span title=${error?.message ?? nothing}>?</span>`),
  };
}

/** @param {Status} status */
function place({ queue: { logged, temporary } }) {
  return logged ? html`<a class="text" href="#/topics/${logged.topic}">${logged.topic}</a>` : `memory of node ${temporary?.nodeId}`;
}

/** @param {string} namespace @param {Set<string>} [names] */
function sources(namespace, names) {
  if (names === undefined) {
    return '–';
  }
  const links = [...names].slice(0, SOURCES_SHOWN).map((name, i) => html`${i > 0 ? ', ' : ''}${exchangeLink(namespace, name)}`);
  return html`<span>${links}${names.size > SOURCES_SHOWN ? ` and ${names.size - SOURCES_SHOWN} more` : ''}</span>`;
}
