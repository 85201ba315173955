// An input is acknowledged only after the sends of its handler are stored.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectQuietly, newTopic, numbers, stored, until, values } from './cluster.mjs';

const TOO_LARGE = { value: Buffer.alloc(2 << 20) };
const REFUSED = { reason: 'RECORD_TOO_LARGE', outcome: 'NOT_APPLIED' };

async function setUp(t, inputs) {
  const [{ topic }, { topic: results }, { client }] = [await newTopic(t, numbers(inputs)), await newTopic(t), connectQuietly(t)];
  return { client, topic, results, producer: client.producer(results) };
}

test('a consumer goes on, and commits when the results are stored', async (t) => {
  const { client, topic, results, producer } = await setUp(t, 4);
  await producer.send({});
  await client.topics.update(results, { publishBytesPerSecond: 1 });
  // Uses up the rate, which the node applies a moment later.
  const probe = client.producer(results, { deliveryTimeoutMs: 1500 });
  await until(() => probe.send({ value: Buffer.alloc(10_000) }).then(() => false, ({ message }) => /byte rate/.test(message)));
  const consumer = client.consumer(topic, topic);
  const lag = async () => (await consumer.lag())[0]?.lag;
  let held;

  for await (const { offset } of consumer) {
    if (offset === 2) producer.send({ value: 'result' });
    if (offset < 3) continue;
    consumer.stop();
    held = until(async () => await lag() <= 2).then(lag).finally(() => client.topics.update(results, { publishBytesPerSecond: 0 }));
  }

  assert.deepEqual([await held, await lag(), (await stored(client, results)).at(-1)], [2, 0, 'result']);
});

test('a consumer throws an unseen failure, and commits the records whose failure it has seen', async (t) => {
  const { client, topic, producer } = await setUp(t, 5);
  const consumer = client.consumer(topic, topic);

  await assert.rejects(async () => {
    for await (const { offset } of consumer) {
      const sent = producer.send(offset < 4 ? TOO_LARGE : {});
      if (offset === 0) sent.catch(() => {});
      if (offset === 1) await assert.rejects(sent, REFUSED);
      if (offset === 2) await assert.rejects(producer.flush(), REFUSED);
      if (offset === 4) consumer.stop();
    }
  }, REFUSED);

  assert.deepEqual(await values(client.consumer(topic, topic), 1), ['3']);
});

test('a transaction does not commit an input whose other send has failed', async (t) => {
  const { client, topic, producer } = await setUp(t, 1);
  const [transactions, consumer] = [await client.transactions(topic), client.consumer(topic, topic)];

  await assert.rejects(transactions.process(consumer, () => consumer.stop(void producer.send(TOO_LARGE))), REFUSED);

  assert.deepEqual(await values(client.consumer(topic, topic), 1), ['0']);
});

test('a worker retries only the job whose send has failed', async (t) => {
  const { client, topic, producer } = await setUp(t, 2);
  const worker = client.worker(topic, 'g', { concurrency: 2, create: { retryDelay: { nanos: 10_000_000 } } });
  const deliveries = [];

  await worker.run(async ({ offset, failureCount }) => {
    deliveries.push(`${offset}:${failureCount}`);
    if (failureCount) return worker.stop();
    await until(() => deliveries.length >= 2);
    producer.send(offset ? TOO_LARGE : {});
    if (!offset) await producer.flush();
  });

  assert.deepEqual(deliveries.sort(), ['0:0', '1:0', '1:1']);
});

test('a reply fails after an unseen failure', async (t) => {
  const { client, topic, producer } = await setUp(t, 0);
  const requests = await client.subscribe(topic);
  await client.publish(topic, 'question', { replyTo: 'inbox' });

  for await (const request of requests) {
    producer.send(TOO_LARGE);
    await assert.rejects(request.reply('done'), REFUSED);
    requests.stop();
  }
});

test('flush and close report each unseen failure once', async (t) => {
  const { client, producer } = await setUp(t, 0);

  producer.send(TOO_LARGE);
  producer.send(TOO_LARGE, { timeoutMs: 120_000 }).catch(() => {});
  await assert.rejects(producer.flush(), REFUSED);
  await producer.flush();

  for (const topic of ['absent', 'missing']) client.producer(topic).send({});
  await assert.rejects(client.close(), /and so have 1 more/);
});

test('close in a handler waits for the sends, and not for that handler', async (t) => {
  const { client, topic, results, producer } = await setUp(t, 1);

  await client.worker(topic, 'g').run(async () => {
    producer.send({ value: 'result' });
    await client.close();
  });

  assert.deepEqual(await stored(connectQuietly(t).client, results), ['result']);
});
