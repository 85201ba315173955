// Also needs the user billing without permissions, and its BILLING_PASSWORD and BILLING_KEY.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import { Client, Retry } from 'holdfast-client';
import { ADDRESS, collect, connect, newProxy, newTopic } from './cluster.mjs';

const { HOLDFAST_CERTIFICATES, BILLING_PASSWORD, BILLING_KEY } = process.env;
const AS_BILLING = { reason: 'PERMISSION_DENIED', message: /billing/ };

const asOnWindows = (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`;

function folderWithAuthority(t) {
  const folder = mkdtempSync(`${tmpdir()}/holdfast é-`);
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/ca.crt`, asOnWindows(readFileSync(`${HOLDFAST_CERTIFICATES}/ca.crt`, 'utf8')));
  return folder;
}

function setVariables(t, variables) {
  const before = process.env;
  process.env = variables;
  t.after(() => (process.env = before));
}

test('is the same for import and require', () => {
  assert.equal(createRequire(import.meta.url)('holdfast-client').Client, Client);
});

test('administers topics', async (t) => {
  const { client: { topics }, topic } = await newTopic(t, [], { retainFor: { seconds: 60 }, retainBytes: 2 ** 40 });

  await assert.rejects(topics.create(topic), { reason: 'TOPIC_EXISTS', outcome: 'NOT_APPLIED' });
  assert.equal((await topics.ensure(topic)).config.retainFor.seconds, 60);
  const { config } = await topics.update(topic, { partitions: 2, retainFor: null, retainBytes: undefined });
  assert.deepEqual([config.partitions, config.retainFor, config.retainBytes], [2, null, 2 ** 40]);
  assert.deepEqual((await topics.list(topic)).map(({ name }) => name), [topic]);
  await topics.delete(topic);
  await assert.rejects(topics.delete(topic), { reason: 'TOPIC_NOT_FOUND' });
});

test('moves keys only on request', async (t) => {
  const { client: { topics }, topic } = await newTopic(t, ['a']);

  await assert.rejects(topics.update(topic, { partitions: 2 }), { reason: 'INVALID_REQUEST', outcome: 'NOT_APPLIED' });
  assert.equal((await topics.update(topic, { partitions: 2 }, { moveKeys: true })).config.partitions, 2);
});

test('refuses wrong options', async (t) => {
  for (const options of ['', 'host', 'host:0', 'http://host:1', { address: ADDRESS }, { user: 'anna' }, { addresses: ADDRESS, context: 'a' },
    { certificates: `${HOLDFAST_CERTIFICATES}/missing` }]) {
    assert.throws(() => new Client(options), TypeError);
  }
  for (const config of [3, { partition: 3 }, { partitions: 1.5 }, { retainFor: 60 }, { retainFor: { days: 1 } }, { settled: 'keep' }]) {
    await assert.rejects(connect(t).topics.create('never', config), /TypeError|RangeError/);
  }
  assert.throws(() => connect(t).consumer('orders', { group: 'billing' }), /group must be a string/);
});

test('refuses arguments of a wrong type', async (t) => {
  const client = connect(t);
  const calls = [
    () => new Client(7400), () => new Client({ onRetry: true }), () => new Client({ hooks: { send() {} } }),
    () => client.producer('t', 5000), () => client.producer('t').flush(5000), () => client.producer('t').sendAll('text'), () => client.close(5000),
    () => client.reader('t', { partitions: '0' }), () => client.reader('t', { stopAtEnd: 'false' }), () => client.reader('t', { start: '5' }),
    () => client.reader('t', { offsets: [5] }), () => client.reader('t', { signal: new AbortController() }),
    () => client.consumer([], 'g'), () => client.consumer([7], 'g'), () => client.consumer('t', 'g', { processingTimeoutMs: 300 }),
    () => client.consumer('t', 'g').pause([0]), () => client.consumer('t', 'g').pause('t'), () => client.consumer('t', 'g').seek(),
    () => client.consumer(['t', 'u'], 'g').seek(0), () => client.worker('t', 'g', { leaseMs: 30 }), () => client.worker('t', 'g', { leaseMs: new Date() }),
    () => client.worker('t', 'g', { create: { subjects: 'mail' } }), () => client.worker('t', 'g').run(() => {}, { concurrency: 5 }), () => new Retry(500),
    () => client.topics.create('t', { subjects: 'mail' }), () => client.topics.create('t', { partitions: true }), () => client.topics.list(7),
    () => client.publish('s', { id: 1 }), () => client.publish('s', 1), () => client.publish('s', '', { value: 'v' }), () => client.request('s', '', 5000),
    () => client.subscribe('s', () => {}), () => client.subscribe('s', { start: Date.now() }), () => client.reply({}, ''),
    () => client.transactions('id', { timeoutMs: 60 }), () => client.prepare('t', { value: 'v' }), () => client.checker('g', 'commit'),
  ];

  for (const call of calls) await assert.rejects(async () => call(), /TypeError|RangeError/, String(call));

  await client.topics.list('still open');
});

test('refuses to use an object again', async (t) => {
  const { client, topic } = await newTopic(t);
  const [finished, closed, subscription] = [client.reader(topic, { stopAtEnd: true }), client.consumer(topic, topic), await client.subscribe(topic)];
  await collect(finished);
  await closed.close();

  await assert.rejects(collect(finished), /runs only once/);
  await assert.rejects(collect(closed), { reason: 'CLOSED' });
  await assert.rejects(closed.seek(0), { reason: 'CLOSED' });
  await client.close();
  for (const call of [() => collect(subscription), () => collect(client.reader(topic)), () => client.publish('s', ''), () => client.subscribe('s')]) {
    await assert.rejects(call, { reason: 'CLOSED' });
  }
});

test('logs in with a password, a key or a token', async (t) => {
  const certificates = folderWithAuthority(t);
  const create = (login) => connect(t, { certificates, ...login }).topics.create('forbidden');

  const tokens = [() => assert.fail(), () => 'expired', () => BILLING_KEY];
  for (const login of [{ user: 'billing', password: BILLING_PASSWORD }, { apiKey: `${BILLING_KEY}\n` }, { token: async () => tokens.shift()() }]) {
    await assert.rejects(create(login), AS_BILLING);
  }
  for (const login of [{}, { user: 'billing', password: 'wrong' }, { token: () => 'wrong' }, { token: () => assert.fail(), requestTimeoutMs: 1 }]) {
    await assert.rejects(create(login), { reason: 'UNAUTHENTICATED', outcome: 'NOT_APPLIED' });
  }
});

test('refuses a certificate for another IP address', async (t) => {
  const proxy = await newProxy(t, '127.0.0.222');

  await assert.rejects(connect(t, { addresses: proxy.address, requestTimeoutMs: 1 }).topics.list(), /127.0.0.222 is not in the cert's list/);
});

test('says that a secured cluster needs certificates', async (t) => {
  setVariables(t, {});

  await assert.rejects(connect(t, { addresses: ADDRESS, requestTimeoutMs: 1 }).topics.list(), /needs certificates/);
  assert.throws(() => new Client({ addresses: ADDRESS, apiKey: BILLING_KEY }), /only over encrypted/);
});

test('opens a stream again, once, when its login has expired', async (t) => {
  setVariables(t, {});
  const server = new Server();
  let calls = 0;
  server.register('/holdfast.v1.RecordService/Follow', (call) => {
    if (++calls > 1) call.emit('error', { code: status.UNAUTHENTICATED });
    else (server.first = call).write(Buffer.of(0x22, 0)); // has only the field deleted
  }, (bytes) => bytes, (bytes) => bytes, 'serverStream');
  const port = await promisify(server.bindAsync).call(server, '127.0.0.1:0', ServerCredentials.createInsecure());
  t.after(() => server.forceShutdown());
  const onDeleted = () => server.first.emit('error', { code: status.UNAUTHENTICATED });

  await assert.rejects(collect(connect(t, `127.0.0.1:${port}`).reader('t', { onDeleted })), { reason: 'UNAUTHENTICATED' });

  assert.equal(calls, 2);
});

test('reads contexts as an editor saves them', async (t) => {
  const folder = folderWithAuthority(t);
  mkdirSync(`${folder}/holdfast`);
  setVariables(t, { XDG_CONFIG_HOME: folder, HOLDFAST_PASSWORD: BILLING_PASSWORD });
  const text = `current=a.b \n# comment\na.b.address=${ADDRESS.replace(':', '\\:')}\na.b.certificates = ${folder}\na.b.user=billing`;

  for (const encoding of ['utf8', 'utf16le']) {
    writeFileSync(`${folder}/holdfast/contexts.properties`, asOnWindows(text), encoding);
    await assert.rejects(connect(t).topics.create('forbidden'), AS_BILLING);
  }
  assert.throws(() => new Client({ context: 'other' }), /no context 'other'/);
  await assert.rejects(connect(t, { addresses: ADDRESS, certificates: folder }).topics.list(), { reason: 'UNAUTHENTICATED' });
});
