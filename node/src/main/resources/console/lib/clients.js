// @ts-check
import { allowed } from './access.js';
import { get } from './api.js';
import { count, duration, perSecond, seconds } from './format.js';
import { html, nothing } from './html.js';
import { badge, empty, table } from './table.js';

/**
 * @typedef {{total: string, perSecond: number}} Count
 * @typedef {{connectionId: string, nodeId: number, protocol: string, user: string, address: string, name: string, library: string,
 *   namespace: string}} Client
 * @typedef {{client: Client, connectTime: string, encrypted: boolean, receivedBytes: Count, sentBytes: Count, published: Count,
 *   delivered: Count, consumerCount: number, subscriptionCount: number, held?: string, stalledFor?: string, moreConsumers: boolean}} Connection
 * @typedef {{topic: string, partition: number, offset: string, heldFor: string}} HeldRecord
 * @typedef {{id: string, client: Client, kind: string, name: string, topic: string, group: string, queue: string, cancelled: boolean,
 *   held?: string, settled?: Count, stalledFor?: string, heldRecords: HeldRecord[], partition?: number, standby?: boolean,
 *   outOfCredit?: boolean}} Consumer
 */

/** A client that has made no progress for so long needs attention. */
export const STALLED_SECONDS = 60;
/** Progress is measured less often than a healthy consumer settles. */
const STALL_SHOWN_SECONDS = 10;
const CONSUMERS_SHOWN = 100;

/** @type {Object<string, string>} */
const PROTOCOLS = { grpc: 'gRPC', kafka: 'Kafka', amqp10: 'AMQP 1.0', openwire: 'OpenWire', 'nsq-http': 'NSQ HTTP', pubsub: 'Pub/Sub', pulsar: 'Pulsar', 'pulsar-http': 'Pulsar HTTP', 'rabbitmq-http': 'RabbitMQ HTTP', rocketmq: 'RocketMQ', schema: 'Schema Registry' };

/** @param {string} protocol */
export const protocolName = (protocol) => PROTOCOLS[protocol] ?? protocol.toUpperCase();

/** @param {Client} client */
export const clientName = (client) => client.name || client.address;

/** @param {Client} client @param {string} [text] */
export const clientLink = (client, text = clientName(client)) => html`<a class="text" href="#/connections/${client.connectionId}">${text}</a>`;

/** @param {{stalledFor?: string}} one */
export const isStalled = (one) => (seconds(one.stalledFor) ?? 0) >= STALLED_SECONDS;

/** @type {import('./table.js').Column<{stalledFor?: string}>} */
export const STALLED = {
  head: 'Stalled',
  number: true,
  hint: 'For so long it has held messages and settled none, or has not read',
  cell: (one) => {
    const time = seconds(one.stalledFor) ?? 0;
    return isStalled(one) ? badge(duration(time), 'warn') : time >= STALL_SHOWN_SECONDS ? duration(time) : '–';
  },
};

/** @param {{held?: string, kind?: string}} one */
export const heldText = ({ held, kind = 'QUEUE' }) => (held !== undefined ? count(held) : kind === 'QUEUE' ? 'unknown' : '–');

/** @param {Consumer} one */
function consumerBadges(one) {
  const state = (one.cancelled && 'cancelled') || (one.standby && 'standby') || (one.outOfCredit && 'no credit');
  return html`${one.partition === undefined ? nothing : badge(`partition ${one.partition}`)} ${state ? badge(state) : nothing}`;
}

/** @type {import('./table.js').Column<Consumer>} */
export const CONSUMER = { head: 'Consumer', cell: (one) => html`<span class="text">${one.name || '–'}</span> ${consumerBadges(one)}` };

/** @type {import('./table.js').Column<Consumer>[]} */
export const PROGRESS = [
  { head: 'Holds', number: true, hint: 'Messages that it has got and not settled', cell: heldText },
  { head: 'Settles', number: true, cell: (one) => perSecond(one.settled?.perSecond) },
  STALLED,
];

/** @param {number[]} nodes that did not answer */
export const missingNotice = (nodes) => (nodes.length === 0 ? nothing
  : html`<p class="notice bad" role="alert">The clients of ${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')} are unknown: no answer came.</p>`);

/** The connected consumers of one group, for users who may see connections. */
export class GroupConsumers {
  /** @type {{consumers: Consumer[], missingNodes: number[], nextPageToken: string} | undefined} */
  #answer;

  /** @param {import('./page.js').Page} page @param {Object<string, string>} query */
  constructor(page, query) {
    allowed({ see: ['DESCRIBE', 'CLUSTER'] }).then(({ see }) => see && page.every(3, async (signal) => {
      this.#answer = await get('/v1/consumers', { ...query, pageSize: CONSUMERS_SHOWN }, signal);
    }), () => {});
  }

  get all() {
    return this.#answer?.consumers ?? [];
  }

  view() {
    const answer = this.#answer;
    /** @type {import('./table.js').Column<Consumer>[]} */
    const columns = [CONSUMER, { head: 'Connection', cell: (one) => clientLink(one.client) },
      { head: 'Protocol', cell: (one) => protocolName(one.client.protocol) }, ...PROGRESS];
    return answer === undefined ? nothing : html`<h2>Consumers</h2>${missingNotice(answer.missingNodes)}
      ${this.all.length > 0 ? table('Consumers', columns, this.all, (one) => one.id) : empty('No connected consumer was found.')}
      ${answer.nextPageToken ? html`<p class="muted">The first ${CONSUMERS_SHOWN} are shown. <a href="#/connections">Search all</a></p>` : nothing}`;
  }
}
