// @ts-check
import { count, counted, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { Paged } from '../lib/paged.js';
import { expiryText, since, stateBadge } from '../lib/session.js';
import { empty, table } from '../lib/table.js';

/**
 * @typedef {import('../lib/session.js').Session} Session
 * @typedef {{sessions: Session[], sessionCount: string, connectedCount: string}} Answer
 */

/** @type {import('../lib/table.js').Column<Session>[]} */
const COLUMNS = [
  { head: 'Client id', cell: (one) => html`<strong><a class="text" href="#/mqtt/sessions/${encodeURIComponent(one.clientId)}">${one.clientId}</a></strong>` },
  { head: 'State', cell: stateBadge },
  { head: 'Since', cell: (one) => time(since(one)) },
  { head: 'User', cell: (one) => html`<span class="text">${one.user || '–'}</span>` },
  { head: 'Protocol', cell: (one) => one.protocol },
  { head: 'Node', number: true, cell: (one) => one.nodeId || '–' },
  { head: 'Expiry', hint: 'How long the session outlives its connection', cell: expiryText },
  { head: 'Subscriptions', number: true, cell: (one) => (one.subscriptionsUnknown ? 'unknown' : count(one.subscriptionCount)) },
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  /** @type {Paged<Answer>} */
  const sessions = new Paged(page, '/v1/sessions', 'sessions', {});

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const find = (event) => {
    event.preventDefault();
    const values = new FormData(event.currentTarget);
    sessions.find({ clientIdPrefix: values.get('prefix'), user: values.get('user'), onlyConnected: values.get('state') === 'connected' });
  };

  page.show(() => html`
    <div class="title"><h1>MQTT sessions</h1><a href="#/mqtt/retained">Retained messages</a></div>
    <p class="lead">A session has the subscriptions of a client, and its positions in topics.</p>
    <div class="controls"><form @submit=${find}>
      <label class="long">Client id begins with <input name="prefix" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
      <label>User <input name="user" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
      <label>State <select name="state"><option value="any">any</option><option value="connected">connected</option></select></label>
      <button class="primary">Find</button>
      </form>
      <p class="status" role="status">${sessions.answer === undefined ? nothing
    : `${counted(sessions.answer.sessionCount, 'session')}, ${count(sessions.answer.connectedCount)} connected`}</p>
    </div>
    ${content(sessions.answer)}
    ${sessions.buttons()}`);
}

/** @param {Answer | undefined} answer */
function content(answer) {
  if (answer === undefined) {
    return html`<p class="loading">Loading…</p>`;
  }
  if (answer.sessions.length > 0) {
    return table('Sessions', COLUMNS, answer.sessions, (one) => one.clientId);
  }
  return Number(answer.sessionCount) > 0 ? empty('No session matches.')
    : empty('No sessions yet.', html`<p>A session begins when a client connects to <code>listen.mqtt-port</code>, usually 1883.</p>`);
}
