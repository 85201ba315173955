// The part of transport-node.mjs that uses streams, consumers, buckets and objects.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import { connect } from '@nats-io/transport-node';

const patience = { timeout: 120_000 };
const connection = await connect({ servers: process.argv[3] });
const client = jetstream(connection, patience);
const manager = await jetstreamManager(connection, patience);

async function take(iterable, count = Infinity) {
  const items = [];
  for await (const item of await iterable) {
    if (items.push(item) === count) break;
  }
  return items;
}

async function keepsAStream() {
  await manager.streams.add({ name: 'ORDERS', subjects: ['orders.>'], max_msgs_per_subject: 2 });
  for (const id of 'abc') await client.publish('orders.eu', id, { msgID: id });
  const again = await client.publish('orders.eu', 'c', { msgID: 'c' });
  assert.deepEqual([again.stream, again.seq, again.duplicate], ['ORDERS', 3, true]);
  await assert.rejects(client.publish('orders.us', 'd', { expect: { lastSequence: 2 } }), { code: 10071 });
  await client.publish('orders.us', 'd', { expect: { lastSequence: 3 } });
  await assert.rejects(manager.streams.add({ name: 'OTHER', subjects: ['orders.eu'] }), { code: 10065 });
  await assert.rejects(manager.streams.info('ABSENT'), { code: 10059 });

  const { state } = await manager.streams.info('ORDERS', { subjects_filter: '>' });
  assert.deepEqual([state.first_seq, state.last_seq, state.subjects], [2, 4, { 'orders.eu': 2, 'orders.us': 1 }]);
}

async function consumes() {
  await manager.consumers.add('ORDERS', { durable_name: 'eu', ack_policy: 'explicit', filter_subject: 'orders.eu' });
  const consumer = await client.consumers.get('ORDERS', 'eu');
  const [first, second] = await take(consumer.fetch({ max_messages: 2 }));
  assert.deepEqual([first.string(), first.info.pending, second.seq, second.info.pending], ['b', 1, 3, 0]);
  await first.ackAck(patience);
  second.nak();
  const repeated = await consumer.next();
  assert.deepEqual([repeated.seq, repeated.info.deliveryCount], [3, 2]);

  await manager.streams.deleteMessage('ORDERS', 3);
  const ordered = await client.consumers.get('ORDERS');
  assert.equal((await take(ordered.consume(), 2)).map((message) => message.string()).join(), 'b,d');
  assert.equal((await manager.streams.purge('ORDERS')).purged, 2);
}

async function keepsKeys() {
  const bucket = await new Kvm(client).create('settings', { history: 2 });
  const revision = await bucket.create('mode', 'one');
  await assert.rejects(bucket.create('mode', 'other'), { code: 10071 });
  await bucket.update('mode', 'two', revision);
  await assert.rejects(bucket.update('mode', 'late', revision), { code: 10071 });
  const changes = take(await bucket.watch(), 3);
  await bucket.put('size', 'large');
  await bucket.delete('mode');

  assert.equal((await changes).map((entry) => `${entry.operation} ${entry.key}`).join(), 'PUT mode,PUT size,DEL mode');
  assert.equal((await take(bucket.history({ key: 'mode' }))).map((entry) => entry.revision).join(), '2,4');
  assert.deepEqual(await take(bucket.keys()), ['size']);
  assert.equal((await bucket.get('size')).string(), 'large');
  assert.equal(await bucket.get('absent'), null);
}

async function keepsObjects() {
  const store = await new Objm(client).create('files');
  const bytes = randomBytes(5_000_000);
  await store.putBlob({ name: 'Zürich.bin' }, randomBytes(300_000));
  await store.putBlob({ name: 'Zürich.bin' }, bytes);

  assert.ok(bytes.equals(await store.getBlob('Zürich.bin')));
  assert.equal((await store.list()).map((info) => info.size).join(), '5000000');
  await store.delete('Zürich.bin');
  assert.equal((await manager.streams.info('OBJ_files')).state.messages, 1);
}

await keepsAStream();
await consumes();
await keepsKeys();
await keepsObjects();
await connection.close();
