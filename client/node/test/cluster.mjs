// The tests need the variables HOLDFAST_ADDRESS and HOLDFAST_CERTIFICATES for the administrator of a secured node.
import { spawn } from 'node:child_process';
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
  const [client, topic] = [connect(t), unique()];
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
  for (const end = performance.now() + 120_000; !await condition(); await sleep(20)) {
    if (performance.now() > end) throw new Error(`still false: ${condition}`);
  }
}

export const unique = () => `node-${randomUUID()}`;

/** A client that collects its warnings. */
export function connectQuietly(t, options) {
  const warnings = [];
  return { client: connect(t, { ...options, onWarning: ({ message }) => warnings.push(message) }), warnings };
}

/** Starts Node.js in the folder of the package. */
export function start(t, args, variables) {
  const child = spawn(process.execPath, args, { cwd: new URL('..', import.meta.url), env: { ...process.env, ...variables } });
  const program = { child, output: '', ended: once(child, 'close').then(([status]) => status) };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (program.output += data));
  t.after(() => child.kill('SIGKILL'));
  return program;
}

/** The code has `client`, and `block(ms)`, which blocks the event loop. */
export function program(t, code, variables) {
  const head = `import { Client } from 'holdfast-client';
    const client = new Client();
    const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);`;
  return start(t, ['--expose-gc', '--input-type=module', '--eval', `${head}
${code}`], variables);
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
    cut: () => sockets.forEach((socket) => socket.destroy()),
    kill() {
      server.close();
      proxy.cut();
    },
  };
  t.after(proxy.kill);
  return proxy;
}
