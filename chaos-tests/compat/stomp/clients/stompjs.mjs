// Checks a server with @stomp/stompjs and its default settings, over WebSocket:  node stompjs.mjs ws://127.0.0.1:7402/ws
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Client } from '@stomp/stompjs';
import WebSocket from 'ws';

globalThis.WebSocket = WebSocket;
const run = randomUUID();

/** Values that arrive one by one. */
function arrivals() {
  const values = [];
  const waiting = [];
  return {
    add: (value) => (waiting.length > 0 ? waiting.shift()(value) : values.push(value)),
    next: () => (values.length > 0 ? Promise.resolve(values.shift()) : new Promise((resolve) => waiting.push(resolve))),
  };
}

async function connect() {
  const connections = arrivals();
  const errors = arrivals();
  const unhandled = arrivals();
  const client = new Client({
    brokerURL: process.argv[2],
    onConnect: connections.add,
    onStompError: errors.add,
    onUnhandledMessage: unhandled.add,
  });
  client.activate();
  await connections.next();
  const confirmed = (call) =>
    new Promise((resolve) => {
      const receipt = randomUUID();
      client.watchForReceipt(receipt, resolve);
      call({ receipt });
    });
  const send = (destination, body, headers = {}) =>
    confirmed((receipt) => client.publish({ destination, body, headers: { ...headers, ...receipt } }));
  const subscribe = async (destination, headers = {}) => {
    const messages = arrivals();
    await confirmed((receipt) => client.subscribe(destination, messages.add, { ...headers, ...receipt }));
    return messages;
  };
  return { client, connections, errors, unhandled, send, subscribe };
}

const checks = {
  async 'topics with wildcards and escaped headers'(one, other) {
    const messages = await one.subscribe(`/topic/${run}.*`);
    await other.send(`/topic/${run}.a`, 'grüße', { note: 'b:c\nd\\', 'content-type': 'text/plain' });
    const { body, headers } = await messages.next();
    assert.deepEqual(
      [body, headers.destination, headers.note, headers['content-type']],
      ['grüße', `/topic/${run}.a`, 'b:c\nd\\', 'text/plain'],
    );
  },

  async 'binary and large bodies'(one, other) {
    const messages = await one.subscribe(`/topic/${run}`);
    const binaryBody = Uint8Array.from({ length: 300_000 }, (_, i) => i % 128);
    other.client.publish({ destination: `/topic/${run}`, binaryBody });
    assert.deepEqual((await messages.next()).binaryBody, binaryBody);
  },

  async 'nack, ack and prefetch'(one, other) {
    const queue = `/queue/work-${run}`;
    await other.send(queue, 'a');
    await other.send(queue, 'b');
    const messages = await one.subscribe(queue, { ack: 'client-individual', 'prefetch-count': '1' });
    const seen = [];
    for (const verdict of ['nack', 'ack', 'ack']) {
      const message = await messages.next();
      seen.push(`${message.body} ${message.headers.redelivered}`);
      message[verdict]();
    }
    assert.deepEqual(seen, ['a false', 'a true', 'b false']);
  },

  async transactions(one, other) {
    const destination = `/queue/committed-${run}`;
    const messages = await one.subscribe(destination);
    for (const end of ['abort', 'commit']) {
      const transaction = other.client.begin();
      other.client.publish({ destination, body: end, headers: { transaction: transaction.id } });
      transaction[end]();
    }
    assert.equal((await messages.next()).body, 'commit');
  },

  async 'replies to a temporary queue'(one, other) {
    const requests = await one.subscribe(`/exchange/amq.direct/${run}`);
    await other.send(`/exchange/amq.direct/${run}`, 'ping', { 'reply-to': '/temp-queue/answers' });
    await one.send((await requests.next()).headers['reply-to'], 'pong');
    const reply = await other.unhandled.next();
    assert.deepEqual([reply.body, reply.headers.subscription], ['pong', '/temp-queue/answers']);
  },

  async 'a durable subscription'(one, other) {
    const durable = { id: run, durable: 'true', 'auto-delete': 'false' };
    await one.subscribe(`/topic/news-${run}`, durable);
    await one.client.deactivate();
    await other.send(`/topic/news-${run}`, 'missed');
    assert.equal((await (await other.subscribe(`/topic/news-${run}`, durable)).next()).body, 'missed');
    other.client.unsubscribe(run, durable);
  },

  async 'errors, and a new connection after a refusal'(one) {
    one.client.publish({ destination: '/nowhere/a' });
    assert.equal((await one.errors.next()).headers.message, 'Unknown destination');
    one.client.subscribe(`/amq/queue/missing-${run}`, () => {});
    await one.connections.next();
  },
};

for (const [name, check] of Object.entries(checks)) {
  const clients = [await connect(), await connect()];
  await check(...clients);
  await Promise.all(clients.map(({ client }) => client.deactivate()));
  console.log(`ok ${name}`);
}
console.log('passed');
