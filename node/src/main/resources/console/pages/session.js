// @ts-check
import { allowed } from '../lib/access.js';
import { get, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { count, duration, minus, seconds, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { expiryText, isStored, since, stateBadge } from '../lib/session.js';
import { empty, figure, table } from '../lib/table.js';

/**
 * @typedef {import('../lib/session.js').Session} Session
 * @typedef {{name: string, filters: string[], qos: number, noLocal: boolean, retainAsPublished: boolean, id: number}} Subscription
 * @typedef {{partition: {topic: string, partition: number}, offset: string, endOffset?: string}} Position
 * @typedef {{session: Session, subscriptions: Subscription[], positions: Position[], sentInFlight: number, receivedInFlight: number}} Description
 */

/** @param {Position} position */
const place = ({ partition }) => `${partition.topic}/${partition.partition}`;

/** @type {import('../lib/table.js').Column<Position>[]} */
const POSITIONS = [
  { head: 'Partition', cell: (one) => html`<a href="#/topics/${one.partition.topic}">${place(one)}</a>` },
  { head: 'Offset', number: true, cell: (one) => count(one.offset) },
  {
    head: 'Behind',
    number: true,
    hint: 'All later records, also those that match no subscription',
    cell: (one) => (one.endOffset === undefined ? '?' : count(Math.max(0, minus(one.endOffset, one.offset)))),
  },
];

/** @type {import('../lib/table.js').Column<Subscription>[]} */
const SUBSCRIPTIONS = [
  { head: 'Filter', cell: (one) => html`<code class="text">${one.name}</code>` },
  { head: 'Subjects', cell: ({ filters }) => html`<a class="text" href="#/live/${encodeURIComponent(filters.join(' '))}">${filters.join(' ')}</a>` },
  { head: 'QoS', number: true, cell: (one) => one.qos },
  { head: 'Options', cell: (one) => [one.noLocal && 'no local', one.retainAsPublished && 'retain as published', one.id && `id ${one.id}`].filter(Boolean).join(', ') || '–' },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [clientId] = page.names;
  /** @type {Description | undefined} */
  let described;
  let mayDelete = false;
  /** Loads and the deletion take turns, or the page would report the session as missing. @type {Promise<unknown>} */
  let turn = Promise.resolve();

  /** @param {() => Promise<void>} call */
  const inTurn = (call) => {
    const done = turn.then(call);
    turn = done.catch(() => {});
    return done;
  };
  page.every(3, (signal) => inTurn(async () => {
    described = await get('/v1/sessions:describe', { clientId }, signal);
  }));
  const remove = () => inTurn(async () => {
    await post('/v1/sessions:delete', { clientId });
    page.close();
    location.hash = '#/mqtt';
  });
  allowed({ remove: ['ALTER', 'CLUSTER'] }).then((answer) => { mayDelete = answer.remove; page.draw(); }, () => {});

  page.show(() => html`
    <p class="path"><a href="#/mqtt">MQTT sessions</a></p>
    <div class="title"><h1>${clientId}</h1>
      ${mayDelete && described ? html`<button class="danger" @click=${() => askToDelete(clientId, remove)}>Delete</button>` : nothing}
    </div>
    ${described === undefined ? html`<p class="loading">Loading…</p>` : view(described)}`);
}

/** @param {Description} described */
function view({ session, subscriptions, positions, sentInFlight, receivedInFlight }) {
  const { will } = session;
  return html`
    <section class="figures" aria-label="Now">
      ${figure('State', stateBadge(session), html`${session.nodeId ? `node ${session.nodeId}, ` : ''}${time(since(session))}`)}
      ${figure('Protocol', session.protocol, session.connectionId ? html`<a href="#/connections/${session.connectionId}">${session.clientAddress}</a>` : session.clientAddress)}
      ${figure('Expiry', expiryText(session), session.expiry === undefined ? nothing : 'after its connection')}
      ${isStored(session) ? figure('In flight', count(sentInFlight), `to the client; ${count(receivedInFlight)} from it`) : nothing}
    </section>
    <dl>
      ${session.user ? html`<dt>User</dt><dd><pre>${session.user}</pre></dd>` : nothing}
      ${will ? html`<dt>Will: QoS ${will.qos}${will.retain ? ', retained' : ''}${seconds(will.delay) ? `, after ${duration(seconds(will.delay))}` : ''}</dt>
        <dd><pre>${will.subject}</pre></dd>` : nothing}
    </dl>
    <h2>Subscriptions</h2>
    ${subscriptions.length === 0 ? empty(session.subscriptionsUnknown ? 'Unknown: only the node of the client has them.' : 'No subscriptions.') : table('Subscriptions', SUBSCRIPTIONS, subscriptions, (one) => one.name)}
    ${positions.length === 0 ? nothing : html`<h2>Positions</h2>${table('Positions', POSITIONS, positions, place)}`}`;
}

/** @param {string} clientId @param {() => Promise<void>} remove */
function askToDelete(clientId, remove) {
  ask({
    title: `Delete the session of ${clientId}`,
    command: () => holdfast(['session', 'delete', clientId]),
    plan: async () => 'The client loses its connection, its subscriptions, and the messages that wait for it. Its will is not published.',
    action: 'Delete',
    isDangerous: true,
    run: remove,
  });
}
