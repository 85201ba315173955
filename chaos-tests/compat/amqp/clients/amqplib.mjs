// Uses amqplib with its default settings. The arguments are two addresses of one cluster. The script prints "passed" at its end.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';

const near = await amqp.connect(`amqp://${process.argv[2]}`);
const far = await amqp.connect(`amqp://${process.argv[3]}`);
const sender = await near.createConfirmChannel();

const DURABLE = {};
const QUORUM = { arguments: { 'x-queue-type': 'quorum' } };
const TEMPORARY = { durable: false, autoDelete: true };
const numbers = (count) => Array.from({ length: count }, (_, i) => String(i));
const text = (message) => message.content.toString();
const declare = async (options) => (await sender.assertQueue(`node-${randomUUID()}`, options)).queue;

async function until(condition) {
  while (!(await condition())) await sleep(10);
}

async function send(queue, bodies, options) {
  for (const body of bodies) {
    if (!sender.sendToQueue(queue, Buffer.from(body), options)) await once(sender, 'drain');
  }
  await sender.waitForConfirms();
}

async function streamsInOrder(kind) {
  const queue = await declare(kind);
  const channel = await far.createChannel();
  const got = [];
  await channel.prefetch(100);
  await channel.consume(queue, (message) => {
    got.push(text(message));
    channel.ack(message);
  });
  await send(queue, numbers(5000), { persistent: true });
  await until(() => got.length >= 5000);
  assert.deepEqual(got, numbers(5000));
  await channel.close();
}

async function sharesWork(kind) {
  const queue = await declare(kind);
  const workers = [];
  for (const connection of [near, far]) {
    const worker = { channel: await connection.createChannel(), got: [] };
    await worker.channel.prefetch(3);
    await worker.channel.consume(queue, (message) => worker.got.push(message));
    workers.push(worker);
  }
  await send(queue, numbers(8));
  await until(() => workers.every((worker) => worker.got.length === 3));

  const [leaving, staying] = workers;
  await leaving.channel.close();
  for (let acked = 0; acked < 8; acked++) {
    await until(() => staying.got.length > acked);
    staying.channel.ack(staying.got[acked]);
  }
  assert.deepEqual(staying.got.map(text).sort(), numbers(8));
  assert.deepEqual(staying.got.filter((message) => message.fields.redelivered).map(text).sort(), leaving.got.map(text).sort());
  await staying.channel.close();
}

async function sharesThePrefetchOfAChannel(kind) {
  const queues = [await declare(kind), await declare(kind)];
  const channel = await far.createChannel();
  const got = [];
  await channel.prefetch(2, true);
  for (const queue of queues) {
    await send(queue, numbers(3));
    await channel.consume(queue, (message) => got.push(message));
  }
  await until(() => got.length === 2);
  await channel.prefetch(5, true);
  await until(() => got.length === 5);
  await sleep(200);
  assert.equal(got.length, 5);
  channel.ackAll();
  await until(() => got.length === 6);
  await channel.close();
}

async function retriesThroughAWaitingQueue(kind) {
  const work = `node-${randomUUID()}`;
  const waiting = await declare({ ...kind, messageTtl: 50, deadLetterExchange: '', deadLetterRoutingKey: work });
  await sender.assertQueue(work, { ...kind, deadLetterExchange: '', deadLetterRoutingKey: waiting });
  const channel = await far.createChannel();
  const got = [];
  await channel.consume(work, (message) => (got.push(message) < 3 ? channel.nack(message, false, false) : channel.ack(message)));
  const headers = { float: 1.5, byte: 7, long: 2 ** 40, list: [true, null, 'a'], bytes: Buffer.from([0, 255]) };
  await send(work, ['job'], { headers });
  await until(() => got.length === 3);

  const last = got[2].properties.headers;
  assert.deepEqual(
    last['x-death'].map((death) => [death.queue, death.reason, death.count]),
    [[waiting, 'expired', 2], [work, 'rejected', 2]],
  );
  Object.entries(headers).forEach(([name, value]) => assert.deepEqual(last[name], value));
  await channel.close();
}

async function recoversAndNoticesDeletion(kind) {
  const queue = await declare(kind);
  const channel = await far.createChannel();
  const got = [];
  await channel.consume(queue, (message) => got.push(message));
  await send(queue, ['a']);
  await until(() => got.length === 1);
  await channel.recover();
  await until(() => got.length === 2);
  assert.deepEqual([text(got[1]), got[1].fields.redelivered], ['a', true]);
  await sender.deleteQueue(queue);
  await until(() => got.length === 3);
  assert.equal(got[2], null);
  await channel.close();
}

async function broadcastsAndReturns() {
  const { exchange } = await sender.assertExchange(`node-${randomUUID()}`, 'fanout', { durable: false });
  const returned = once(sender, 'return');
  sender.publish(exchange, 'key', Buffer.from('unheard'), { mandatory: true });
  const [{ fields }] = await returned;
  assert.deepEqual([fields.replyCode, fields.replyText, fields.routingKey], [312, 'NO_ROUTE', 'key']);

  const heard = await Promise.all([near, far, near, far].map(async (connection) => {
    const channel = await connection.createChannel();
    const { queue } = await channel.assertQueue('', { exclusive: true });
    const got = [];
    await channel.bindQueue(queue, exchange, '');
    await channel.consume(queue, (message) => got.push(text(message)), { noAck: true });
    return got;
  }));
  numbers(500).forEach((body) => sender.publish(exchange, '', Buffer.from(body)));
  await until(() => heard.every((got) => got.length >= 500));
  heard.forEach((got) => assert.deepEqual(got, numbers(500)));
}

async function reportsMistakes() {
  const channel = await far.createChannel();
  channel.on('error', () => {});
  await assert.rejects(channel.checkQueue('node-missing'), { code: 404, message: /NOT_FOUND - no queue 'node-missing' in vhost '\/'/ });
  await assert.rejects(amqp.connect(`amqp://${process.argv[2]}/missing`));
}

for (const [check, kinds] of [
  [streamsInOrder, { DURABLE, QUORUM, TEMPORARY }],
  [sharesWork, { DURABLE, QUORUM, TEMPORARY }],
  [sharesThePrefetchOfAChannel, { DURABLE, TEMPORARY }],
  [retriesThroughAWaitingQueue, { DURABLE, TEMPORARY }],
  [recoversAndNoticesDeletion, { DURABLE, TEMPORARY }],
  [broadcastsAndReturns, { TEMPORARY }],
  [reportsMistakes, { DURABLE }],
]) {
  for (const [name, kind] of Object.entries(kinds)) {
    await check(kind);
    console.log('ok', check.name, name);
  }
}
await Promise.all([near.close(), far.close()]);
console.log('passed');
