// The tests need the variables HOLDFAST_ADDRESS and HOLDFAST_CERTIFICATES for the administrator of a secured node.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'holdfast-client';

export const ADDRESS = process.env.HOLDFAST_ADDRESS;
const [HOST, PORT] = ADDRESS.split(':');

export const numbers = (count) => Array.from({ length: count }, (_, i) => `${i}`);

export function connect(t, options) {
  const random = t.mock.method(Math, 'random', () => 0); // begins with the first address
  const client = new Client(options);
  random.mock.restore();
  t.after(() => client.close());
  return client;
}

export async function newTopic(t, values = [], config = {}) {
  const [client, topic] = [connect(t), `node-${randomUUID()}`];
  await client.topics.create(topic, config);
  await client.producer(topic).sendAll(values.map((value) => ({ value })));
  return { client, topic };
}

export async function collect(receiver, count) {
  const records = [];
  for await (const record of receiver) {
    if (records.push(record) === count) receiver.stop();
  }
  return records;
}

export const values = async (receiver, count) => (await collect(receiver, count)).map(({ value }) => `${value}`);
export const stored = (client, topic) => values(client.reader(topic, { stopAtEnd: true }));

export async function until(condition) {
  while (!await condition()) await sleep(20);
}

/** Another address of the node. With `isMute`, requests arrive but responses do not. */
export async function newProxy(t, host = HOST) {
  const sockets = [];
  const server = net.createServer((near) => {
    const far = net.connect(PORT, HOST);
    near.pipe(far).on('data', (data) => proxy.isMute || near.write(data));
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}).on('close', () => [near, far].forEach((one) => one.destroy())));
  }).listen(0, host);
  await once(server, 'listening');
  const proxy = {
    address: `${host}:${server.address().port}`,
    isMute: false,
    kill() {
      server.close();
      sockets.forEach((socket) => socket.destroy());
    },
  };
  t.after(proxy.kill);
  return proxy;
}
