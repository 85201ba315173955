// @ts-check
import { allowed } from '../lib/access.js';
import { ApiError, get, path, post } from '../lib/api.js';
import { CONSUMER, PROGRESS, STALLED, clientName, heldText, protocolName } from '../lib/clients.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { bytes, count, counted, duration, perSecond, seconds, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { empty, figure, table } from '../lib/table.js';

/**
 * @typedef {import('../lib/clients.js').Consumer} Consumer
 * @typedef {{name: string, group: string}} Subscription
 * @typedef {{connection: import('../lib/clients.js').Connection, consumers: Consumer[], subscriptions: Subscription[]}} Description
 */

/** @type {import('../lib/table.js').Column<Consumer>[]} */
const CONSUMERS = [CONSUMER, { head: 'Of', cell: source }, ...PROGRESS];

/** @type {import('../lib/table.js').Column<import('../lib/clients.js').HeldRecord & {consumer: string, key: string}>[]} */
const HELD = [
  { head: 'Record', cell: ({ topic, partition, offset }) => (topic ? html`<a href="#/record/${topic}/${partition}/${offset}">${partition}@${offset}</a>` : 'in memory') },
  { head: 'Consumer', cell: (one) => html`<span class="text">${one.consumer}</span>` },
  { head: 'Held for', number: true, cell: (one) => duration(seconds(one.heldFor)) },
];

/** @type {import('../lib/table.js').Column<Subscription>[]} */
const SUBSCRIPTIONS = [
  { head: 'Filter', cell: (one) => html`<code class="text">${one.name}</code>` },
  { head: 'Group', cell: (one) => html`<span class="text">${one.group || '–'}</span>` },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [id] = page.names;
  const where = path`/v1/connections/${id}`;
  /** @type {Description | undefined} */
  let described;
  let isClosed = false;
  let mayClose = false;

  const load = async (/** @type {AbortSignal} */ signal) => {
    try {
      described = await get(where, {}, signal);
    } catch (failure) {
      if (!(failure instanceof ApiError && failure.reason === 'CONNECTION_NOT_FOUND')) {
        throw failure;
      }
      isClosed = true;
    }
  };
  /** A load during the close would fail. */
  let isClosing = false;
  page.every(3, async (signal) => (isClosed || isClosing ? undefined : load(signal)));
  allowed({ close: ['OPERATE', 'CLUSTER'] }).then((answer) => { mayClose = answer.close; page.draw(); }, () => {});

  const title = () => (described ? clientName(described.connection.client) : id);
  const close = () => ask({
    title: `Disconnect ${title()}`,
    fields: html`<p>The messages that it holds go back to their queues, and it leaves its consumer groups. The client can connect again.</p>
      <label>Reason, for the audit log and the client <input name="reason" maxlength="200" autocomplete="off"></label>`,
    command: ({ reason }) => holdfast(['connection', 'close', id], { reason }),
    action: 'Disconnect',
    isDangerous: true,
    run: async ({ reason }) => {
      isClosing = true;
      await post(`${where}:close`, { reason }).finally(() => { isClosing = false; });
      isClosed = true;
      page.draw();
    },
  });

  page.show(() => html`
    <p class="path"><a href="#/connections">Connections</a></p>
    <div class="title"><h1>${title()}</h1>
      ${mayClose && described && !isClosed ? html`<button class="danger" @click=${close}>Disconnect</button>` : nothing}
    </div>
    ${isClosed ? empty('This connection has closed.') : described === undefined ? html`<p class="loading">Loading…</p>` : view(described)}`);
}

/** @param {Description} described */
function view({ connection, consumers, subscriptions }) {
  const { client } = connection;
  const held = consumers.flatMap((consumer) => consumer.heldRecords.map((one, i) => ({ ...one, consumer: consumer.name, key: `${consumer.id}/${i}` })));
  const facts = { Address: client.address, User: client.user, Library: client.library, Namespace: client.namespace };
  return html`
    <section class="figures" aria-label="Now">
      ${figure('Protocol', protocolName(client.protocol), html`${connection.encrypted ? 'TLS, ' : ''}node ${client.nodeId}, ${time(connection.connectTime)}`)}
      ${figure('In', perSecond(connection.published.perSecond), `${counted(connection.published.total, 'message')}, ${bytes(connection.receivedBytes.total)}`)}
      ${figure('Out', perSecond(connection.delivered.perSecond), `${counted(connection.delivered.total, 'message')}, ${bytes(connection.sentBytes.total)}`)}
      ${figure('Holds', heldText(connection), 'not settled')}
      ${figure('Stalled', STALLED.cell(connection))}
    </section>
    <dl>${Object.entries(facts).filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd class="text">${value}</dd>`)}</dl>
    ${section('Consumers', consumers.length, connection.consumerCount, table('Consumers', CONSUMERS, consumers, (one) => one.id))}
    ${connection.moreConsumers ? html`<p class="muted">It has further consumers, which the node had no memory to list.</p>` : nothing}
    ${section('Held messages', held.length, Number(connection.held ?? held.length), table('Held messages', HELD, held, (one) => one.key))}
    ${section('Subscriptions', subscriptions.length, connection.subscriptionCount, table('Subscriptions', SUBSCRIPTIONS, subscriptions, (one) => subscriptions.indexOf(one)))}`;
}

/** @param {string} title @param {number} shown @param {number} total @param {unknown} content */
const section = (title, shown, total, content) => (total === 0 ? nothing
  : html`<h2>${title}</h2>${content}${shown < total ? html`<p class="muted">${count(shown)} of ${count(total)} are shown.</p>` : nothing}`);

/** @param {Consumer} consumer */
function source({ kind, name, topic, group, queue }) {
  switch (kind) {
    case 'MEMBER': return html`group <a class="text" href="#/groups/${encodeURIComponent(group)}">${group}</a>`;
    case 'READER': return html`topic <a href="#/topics/${topic}">${topic}</a>`;
    case 'SESSION': return html`<a href="#/mqtt/sessions/${encodeURIComponent(name)}">its session</a>`;
    default: return topic ? html`queue <a class="text" href="#/queues/${topic}/${group}">${queue || `${topic}/${group}`}</a>`
      : html`temporary queue <span class="text">${queue}</span>`;
  }
}
