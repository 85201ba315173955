// @ts-check
import { STALLED, STALLED_SECONDS, clientLink, heldText, missingNotice, protocolName } from '../lib/clients.js';
import { count, counted, perSecond } from '../lib/format.js';
import { html, nothing, repeat } from '../lib/html.js';
import { Paged } from '../lib/paged.js';
import { empty, table } from '../lib/table.js';

/**
 * @typedef {import('../lib/clients.js').Connection} Connection
 * @typedef {{connections: Connection[], counts: Object<string, number>, missingNodes: number[]}} Answer
 */

/** @type {import('../lib/table.js').Column<Connection>[]} */
const COLUMNS = [
  { head: 'Client', cell: ({ client }) => html`<strong>${clientLink(client)}</strong><br><span class="sample muted">${client.library}</span>` },
  { head: 'Protocol', cell: ({ client }) => protocolName(client.protocol) },
  { head: 'User', cell: ({ client }) => html`<span class="text">${client.user || '–'}</span>` },
  { head: 'Address', cell: ({ client }) => client.address },
  { head: 'Node', number: true, cell: ({ client }) => client.nodeId },
  { head: 'In', number: true, hint: 'Messages from the client', cell: (one) => perSecond(one.published.perSecond) },
  { head: 'Out', number: true, hint: 'Messages to the client', cell: (one) => perSecond(one.delivered.perSecond) },
  { head: 'Holds', number: true, hint: 'Messages that it has got and not settled', cell: heldText },
  STALLED,
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  /** @type {Paged<Answer>} */
  const connections = new Paged(page, '/v1/connections', 'connections', {});
  /** They stay while another page loads, so that the choice does. @type {Object<string, number>} */
  let counts = {};

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const find = (event) => {
    event.preventDefault();
    connections.find(Object.fromEntries(new FormData(event.currentTarget)));
  };
  /** @param {string} protocol */
  const option = (protocol) => html`<option value=${protocol}>${protocolName(protocol)} (${count(counts[protocol])})</option>`;

  page.show(() => {
    const { answer } = connections;
    counts = answer?.counts ?? counts;
    return html`
      <h1>Connections</h1>
      <p class="lead">The clients of all protocols on all nodes, oldest first.</p>
      <div class="controls"><form @submit=${find}>
        <label class="long">Name, user, address, queue or group <input name="search" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
        <label>Protocol <select name="protocols"><option value="">any</option>${repeat(Object.keys(counts).sort(), String, option)}</select></label>
        <label>State <select name="stalledFor"><option value="">any</option><option value="${STALLED_SECONDS}s">stalled</option></select></label>
        <button class="primary">Find</button>
        </form>
        <p class="status" role="status">${answer ? counted(Object.values(counts).reduce((sum, one) => sum + one, 0), 'connection') : nothing}</p>
      </div>
      ${answer === undefined ? html`<p class="loading">Loading…</p>` : html`${missingNotice(answer.missingNodes)}
        ${answer.connections.length === 0 ? empty('No connection matches.') : table('Connections', COLUMNS, answer.connections, (one) => one.client.connectionId)}`}
      ${connections.buttons()}`;
  });
}
