// @ts-check
import { allowed } from '../lib/access.js';
import { ApiError, list, post } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { argumentText, exchangeLink, flags, queueLink, typeOf } from '../lib/exchange.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { empty, figure } from '../lib/table.js';

/**
 * @typedef {import('../lib/exchange.js').Exchange} Exchange
 * @typedef {import('../lib/exchange.js').Binding} Binding
 * @typedef {import('../lib/exchange.js').Queue} Queue
 * @typedef {import('../lib/table.js').Column<Binding>} Column
 */

/** @type {Column[]} */
const MATCH = [
  { head: 'Key', cell: (one) => (one.key ? html`<code class="text">${one.key}</code>` : '–') },
  { head: 'Arguments', cell: (one) => argumentText(one.arguments) },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [namespace, name] = page.names;
  const option = namespace === '/' ? {} : { namespace };
  /** @type {{exchange: Exchange, from: Binding[], to: Binding[], queues: Map<string | undefined, Queue>} | undefined} */
  let state;
  let mayPublish = false;
  const fromRows = new LongList(page, 'bindings', (one) => JSON.stringify(Object.values(one)));
  const toRows = new LongList(page, 'sources', (one) => JSON.stringify(Object.values(one)));

  page.every(5, async (signal) => {
    // From lists, because a path cannot hold every name.
    const [exchanges, from, to, queues] = await Promise.all([
      list('/v1/exchanges', 'exchanges', { namespace }, signal),
      list('/v1/bindings', 'bindings', { namespace, source: name }, signal),
      list('/v1/bindings', 'bindings', { namespace, exchange: name }, signal),
      list('/v1/queues', 'queues', { namespace }, signal)]);
    const exchange = exchanges.find((one) => one.name === name);
    if (exchange === undefined) {
      throw new ApiError(404, `There is no exchange '${name}' in the namespace ${namespace}.`);
    }
    state = { exchange, from, to, queues: new Map(queues.map(({ queue }) => [queue.declaration.name, queue])) };
  });
  const resource = `${namespace === '/' ? '' : namespace.replaceAll('%', '%25').replaceAll('/', '%2F')}/${name}`;
  allowed({ publish: ['PUBLISH', 'EXCHANGE', resource] }).then((answer) => { mayPublish = answer.publish; page.draw(); }, () => {});

  /** @param {Binding} binding */
  const destination = (binding) => {
    const queue = state?.queues.get(binding.queue);
    return binding.exchange === undefined ? (queue ? queueLink(queue) : binding.queue) : exchangeLink(namespace, binding.exchange);
  };
  /** @type {Column[]} */
  const fromColumns = [
    { head: 'Destination', cell: destination },
    { head: 'Kind', cell: (one) => (one.exchange === undefined ? 'queue' : 'exchange') },
    ...MATCH,
  ];
  /** @type {Column[]} */
  const toColumns = [{ head: 'Source', cell: (one) => exchangeLink(namespace, one.source) }, ...MATCH];

  page.show(() => (state === undefined ? html`<h1>${name}</h1><p class="loading">Loading…</p>` : html`
    <p class="path"><a href="#/exchanges">Exchanges</a></p>
    <div class="title"><h1>${name}</h1>${flags(state.exchange)}
      ${mayPublish && !state.exchange.internal ? html`<button @click=${() => publish(namespace, name, option)}>Publish</button>` : nothing}
    </div>
    <section class="figures" aria-label="Settings">
      ${figure('Namespace', namespace)}
      ${figure('Type', typeOf(state.exchange))}
      ${figure('Arguments', argumentText(state.exchange.arguments))}
    </section>
    <h2>Bindings</h2>
    ${state.from.length === 0 ? empty('Nothing is bound to this exchange.', command(holdfast(['exchange', 'bind', name, 'QUEUE', 'KEY'], option)))
    : fromRows.view(state.from, fromColumns)}
    ${state.to.length === 0 ? nothing : html`<h2>Gets messages from</h2>${toRows.view(state.to, toColumns)}`}`));
}

/**
 * @param {string} namespace
 * @param {string} exchange
 * @param {{namespace?: string}} option of the command
 */
function publish(namespace, exchange, option) {
  ask({
    title: `Publish to ${exchange}`,
    fields: html`
      <label>Routing key <input name="routingKey" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
      <label>Body <textarea name="body" rows="4" spellcheck="false"></textarea></label>`,
    command: ({ routingKey = '', body = '' }) => holdfast(['exchange', 'publish', exchange, routingKey, body], option),
    action: 'Publish',
    run: async ({ routingKey, body }) => {
      const { routed } = await post('/v1/exchanges:publish', { namespace, exchange, routingKey, body });
      return routed ? 'Each matching queue has the message.' : 'No binding matches the message, so it is gone.';
    },
  });
}
