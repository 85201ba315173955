import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ADDRESS, collect, connect, connectQuietly, newProxy, newTopic, numbers, until, values } from './cluster.mjs';

function recordEvents(events) {
  const listener = (name) => (partitions) => events.push(`${name} ${partitions.map(({ partition }) => partition)}`);
  return { onAssigned: listener('assigned'), onRevoked: listener('revoked'), onLost: listener('lost') };
}

describe('a consumer', { concurrency: true }, () => {
  test('hands a partition over after its callback', async (t) => {
    const [{ client, topic }, events] = [await newTopic(t, [], { partitions: 2 }), []];
    const [first, second] = [client.consumer(topic, topic, recordEvents(events)), client.consumer(topic, topic, recordEvents(events))];

    const running = [collect(first)];
    await until(() => events.length === 1);
    running.push(collect(second));
    await until(() => events.length === 3);
    await second.close();
    await until(() => events.length === 5);
    await first.close();
    await Promise.all(running);

    const moved = events[1].at(-1);
    assert.deepEqual(events, ['assigned 0,1', `revoked ${moved}`, `assigned ${moved}`, `revoked ${moved}`, `assigned ${moved}`, 'revoked 0,1']);
  });

  test('drops its buffered records and warns when it loses its partitions', async (t) => {
    const [{ topic }, events] = [await newTopic(t, numbers(50)), []];
    const { client, warnings } = connectQuietly(t);
    const consumer = client.consumer(topic, topic, { ...recordEvents(events), processingTimeoutMs: 1000, windowRecords: 50 });

    for await (const { offset } of consumer) {
      if (events.push(offset) === 2) await until(() => warnings.length);
      else consumer.stop();
    }

    assert.deepEqual(events, ['assigned 0', 0, 'lost 0', 'assigned 0', 0, 'revoked 0']);
    assert.match(warnings[0], /^raise processingTimeoutMs/);
  });

  test('keeps a partition paused after a reconnect', async (t) => {
    const [{ client, topic }, proxy, events] = [await newTopic(t, ['paused']), await newProxy(t), []];
    const { topic: other } = await newTopic(t);
    const consumer = connectQuietly(t, { addresses: [proxy.address, ADDRESS] }).client.consumer([topic, other], topic, recordEvents(events));
    const iterator = consumer[Symbol.asyncIterator]();
    consumer.pause();

    const next = iterator.next();
    await until(() => events.length === 1);
    consumer.resume([{ topic: other, partition: 0 }]);
    proxy.kill();
    await until(() => events.length === 3);
    await client.producer(other).send({ value: 'resumed' });

    assert.equal(`${(await next).value.value}`, 'resumed');
    consumer.resume();
    assert.equal(`${(await iterator.next()).value.value}`, 'paused');
  });

  test('pauses no later partition after it has resumed some of all', async (t) => {
    const { client, topic } = await newTopic(t, ['later']);
    const consumer = client.consumer(topic, topic);

    consumer.pause();
    consumer.resume([{ topic, partition: 1 }]);

    assert.deepEqual(await values(consumer, 1), ['later']);
  });

  test('seeks before its loop, in a callback, and between records', async (t) => {
    const { client, topic } = await newTopic(t, numbers(10));
    const early = client.consumer(topic, topic);
    await assert.rejects(early.seek(99), { reason: 'OFFSET_OUT_OF_RANGE' });
    await early.seek(7);
    assert.deepEqual(await values(early, 1), ['7']);

    const [consumer, seen] = [client.consumer(topic, topic, { onAssigned: () => consumer.seek(5) }), []];
    for await (const { offset, partition, ownershipEpoch } of consumer) {
      assert.ok(ownershipEpoch > 0);
      if (seen.push(offset) === 2) await consumer.seek('earliest', topic, partition);
      if (seen.length === 4) consumer.stop();
    }

    assert.deepEqual(seen, [5, 6, 0, 1]);
    assert.deepEqual(await consumer.lag(), [{ topic, partition: 0, lag: 8, committed: 2, end: 10 }]);
  });

  // https://github.com/Blizzard/node-rdkafka/issues/977
  test('applies a seek between pause and resume', async (t) => {
    const { client, topic } = await newTopic(t, numbers(10));
    const [consumer, seen] = [client.consumer(topic, topic, { windowRecords: 10 }), []];

    for await (const record of consumer) {
      if (seen.push(record.offset) === 4) consumer.stop();
      consumer.pause([record]);
      if (record.offset === 1) void consumer.seek(8);
      consumer.resume([record]);
    }

    assert.deepEqual(seen, [0, 1, 8, 9]);
  });

  // https://github.com/tulios/kafkajs/issues/1083
  test('keeps its partition while a record takes longer than the timeouts of the group', async (t) => {
    const [{ topic }, seen] = [await newTopic(t, numbers(2)), []];
    const consumer = connect(t).consumer(topic, topic, { sessionTimeoutMs: 5000, rebalanceTimeoutMs: 1000 });

    for await (const { offset } of consumer) {
      if (seen.push(offset) === 1) await new Promise((resolve) => setTimeout(resolve, 6000));
      else consumer.stop();
    }

    assert.deepEqual(seen, [0, 1]);
  });
});
