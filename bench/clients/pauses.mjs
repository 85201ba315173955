// @ts-check
// The Node.js clients of bench/client-pauses.sh: pauses.mjs BUCKET NATS_ADDRESSES NSQ_ADDRESSES
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

const SEND_EVERY_MS = 500;
const [bucket, natsAddresses, nsqAddresses] = process.argv.slice(2);

/** @param {string} protocol */
const packagesOf = (protocol) => createRequire(new URL(`../../chaos-tests/compat/${protocol}/clients/`, import.meta.url));

/**
 * Announces a client to PauseTable, and returns the function that reports the id of a message.
 * @param {[name: string, node: number, role: 'SENDS' | 'READS' | 'SHARES', destination: string]} client
 * @returns {(id: string) => void}
 */
function add(...client) {
  console.log(client.join('\t'));
  return (id) => console.log([...client, id].join('\t'));
}

/** @param {(id: string) => void} acknowledged @param {(id: string) => Promise<unknown>} send */
async function keepSending(acknowledged, send) {
  for (; ; await sleep(SEND_EVERY_MS)) {
    const id = randomUUID();
    await send(id).then(() => acknowledged(id), (error) => console.error(`a send has failed: ${error}`));
  }
}

/** @param {(id: string) => void} received @param {AsyncIterable<{string(): string, ack(): void}>} messages */
async function keepReading(received, messages, acknowledges = false) {
  for await (const message of messages) {
    received(message.string());
    if (acknowledges) message.ack();
  }
}

/** @param {number} node @param {string} address */
async function startJetStream(node, address) {
  const require = packagesOf('nats');
  const nats = await require('@nats-io/transport-node').connect({ servers: address });
  const js = require('@nats-io/jetstream').jetstream(nats);
  const stream = `KV_${bucket}`;
  const durable = await js.consumers.get(stream, `npm${node}`);
  const ordered = await js.consumers.get(stream);
  const keys = await new (require('@nats-io/kv').Kvm)(nats).open(bucket);
  keepReading(add('nats.js, consume', node, 'READS', bucket), await durable.consume(), true);
  keepReading(add('nats.js, ordered consumer', node, 'READS', bucket), await ordered.consume());
  keepReading(add('nats.js, watch', node, 'READS', bucket), await keys.watch());
  keepSending(add('nats.js, publish', node, 'SENDS', bucket), (id) => js.publish(`$KV.${bucket}.${id}`, id));
}

/** A Reader has its own node and the next one. A Writer never reconnects, so the program does. @param {number} node @param {string[]} all */
function startNsq(node, all) {
  const { Reader, Writer } = packagesOf('nsq')('nsqjs');
  const received = add('nsqjs, Reader', node, 'SHARES', 'events');
  new Reader('events', 'archive', { nsqdTCPAddresses: [all[node - 1], all[node % all.length]] })
    .on('error', console.error)
    .on('message', (/** @type {{body: Buffer, finish(): void}} */ message) => {
      received(message.body.toString());
      message.finish();
    })
    .connect();

  /** @type {Function | undefined} */
  let publish;
  let next = node - 1;
  async function connect() {
    const [host, port] = all[next++ % all.length].split(':');
    const writer = new Writer(host, Number(port)).on('error', console.error).on('closed', () => { publish = undefined; });
    writer.connect();
    await once(writer, 'ready');
    return promisify(writer.publish.bind(writer));
  }
  keepSending(add('nsqjs, Writer', node, 'SENDS', 'events'), async (id) => (publish ??= await connect())('events', id));
}

process.stdin.on('end', () => process.exit()).resume();
for (const [index, address] of natsAddresses.split(',').entries()) {
  await startJetStream(index + 1, address);
  if (nsqAddresses) startNsq(index + 1, nsqAddresses.split(','));
}
