import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Reject, Retry } from 'holdfast-client';
import { ADDRESS, collect, connect, newProxy, newTopic, numbers, until, values } from './cluster.mjs';

describe('readers, consumers and workers', { concurrency: true }, () => {
  for (const [fault, inject] of Object.entries({ death: (proxy) => proxy.kill(), silence: (proxy) => (proxy.isMute = true) })) {
    test(`survive the ${fault} of their node`, async (t) => {
      const [{ topic }, proxy] = [await newTopic(t, ['0']), await newProxy(t)];
      const client = connect(t, { addresses: [proxy.address, ADDRESS] });
      const [read, consumed, worked] = [[], [], []];
      const drain = async (receiver, list) => {
        for await (const { value } of receiver) list.push(`${value}`);
      };
      const running = Promise.all([
        drain(client.reader(topic, { consistency: 'any' }), read),
        drain(client.consumer(topic, topic), consumed),
        client.worker(topic, 'g', { leaseMs: 3000 }).run(({ value }) => worked.push(`${value}`)),
      ]);
      const allHave = (value) => until(() => [read, consumed, worked].every((list) => list.includes(value)));
      await allHave('0');

      inject(proxy);
      await client.producer(topic).send({ value: '1' });
      await allHave('1');
      await client.close();
      await running;

      assert.deepEqual(read, ['0', '1']);
    });
  }

  test('report a missing topic, offset or group', async (t) => {
    const { client, topic } = await newTopic(t);

    await assert.rejects(collect(client.reader('missing')), { reason: 'TOPIC_NOT_FOUND' });
    await assert.rejects(collect(client.reader(topic, { offsets: { 1: 0 } })), { reason: 'PARTITION_NOT_FOUND' });
    await assert.rejects(collect(client.reader(topic, { offsets: { 0: 1 } })), { reason: 'OFFSET_OUT_OF_RANGE' });
    await assert.rejects(collect(client.consumer(topic, 'missing', { create: false })), { reason: 'GROUP_NOT_FOUND' });
    await assert.rejects(client.worker(topic, 'missing', { create: false }).run(() => {}), { reason: 'GROUP_NOT_FOUND' });
  });

  test('end at a signal, also without a node', async (t) => {
    const [proxy, stopper] = [await newProxy(t), new AbortController()];
    proxy.isMute = true;
    const client = connect(t, { addresses: proxy.address, onRetry: () => stopper.abort() });
    const options = { signal: stopper.signal };

    const ends = [collect(client.reader('t', options)), collect(client.consumer('t', 'g', options)), client.worker('t', 'g', options).run(assert.fail)];

    assert.deepEqual(await Promise.all(ends), [[], [], undefined]);
  });

  test('lose no record if a timeout wins the race against next()', async (t) => {
    const { client, topic } = await newTopic(t);
    const [reader, consumer, subscription] = [client.reader(topic), client.consumer(topic, topic), await client.subscribe(topic)];
    const iterators = [reader, consumer, subscription].map((receiver) => receiver[Symbol.asyncIterator]());
    const race = async (iterator) => (await Promise.race([iterator.next(), sleep(5)]))?.value.value.toString();
    for (const iterator of [...iterators, ...iterators]) assert.equal(await race(iterator), undefined);

    await client.producer(topic).sendAll(numbers(3).map((value) => ({ value })));

    for (const iterator of iterators) {
      const got = [];
      await until(async () => got.push(...await race(iterator) ?? []) === 3);
      assert.deepEqual(got, numbers(3));
      assert.equal(await race(iterator), undefined);
      await iterator.return();
    }
  });

  test('a reader keeps only 10,000 calls of next() that have lost their race', async (t) => {
    const { client, topic } = await newTopic(t);
    const iterator = client.reader(topic)[Symbol.asyncIterator]();
    let refused = 0;
    for (let race = 0; race < 10_500; race++) await Promise.race([iterator.next().catch(() => refused++), null]);

    await client.producer(topic).sendAll(numbers(2).map((value) => ({ value })));

    assert.equal(refused, 500);
    assert.deepEqual([`${(await iterator.next()).value.value}`, `${(await iterator.next()).value.value}`], numbers(2));
    await iterator.return();
  });

  test('the position of a subscription leaves out a message that has lost the race', async (t) => {
    const { client, topic } = await newTopic(t);
    const subscription = await client.subscribe(topic);
    const [iterator, opened] = [subscription[Symbol.asyncIterator](), subscription.position];
    const late = iterator.next();
    await Promise.race([late, sleep(1)]);

    await client.producer(topic).send({ value: 'a' });
    await late;

    assert.equal(subscription.position, opened);
    assert.equal(`${(await iterator.next()).value.value}`, 'a');
    assert.notEqual(subscription.position, opened);
    await iterator.return();
  });

  test('a reader serves calls of next() that overlap', async (t) => {
    const { client, topic } = await newTopic(t, numbers(6));
    const iterator = client.reader(topic, { offsets: { 0: 1 } })[Symbol.asyncIterator]();
    const offset = ({ value }) => value.offset;

    await iterator.next();

    assert.deepEqual((await Promise.all([iterator.next(), iterator.next()])).map(offset), [2, 3]);
    assert.deepEqual(await Promise.all([iterator.next().then(offset), iterator.next().then(offset)]), [4, 5]);
  });

  test('a group reports deleted records until a member handles them', async (t) => {
    const { client, topic } = await newTopic(t, numbers(5));
    const gaps = [];
    await collect(client.consumer(topic, topic), 1);

    await client.topics.trim(topic, 0, 3);

    await assert.rejects(collect(client.consumer(topic, topic), 1), { reason: 'RECORDS_DELETED' });
    assert.deepEqual(await values(client.consumer(topic, topic, { onDeleted: (gap) => gaps.push(gap) }), 2), ['3', '4']);
    assert.deepEqual(gaps, [{ topic, partition: 0, fromOffset: 1, untilOffset: 3 }]);
  });

  test('a group commits a deletion without later records only when a member has handled it', async (t) => {
    const { client, topic } = await newTopic(t, numbers(3));
    await collect(client.consumer(topic, topic), 1);
    await client.topics.trim(topic, 0, 3);

    await assert.rejects(collect(client.consumer(topic, topic), 1), { reason: 'RECORDS_DELETED' });
    const onDeleted = async () => assert.fail('not handled');
    await assert.rejects(collect(client.consumer(topic, topic, { onDeleted }), 1), /not handled/);
    await assert.rejects(collect(client.consumer(topic, topic), 1), { reason: 'RECORDS_DELETED' });
    const handling = client.consumer(topic, topic, { onDeleted: () => handling.stop() });
    assert.deepEqual(await collect(handling), []);
    await client.producer(topic).sendAll([{ value: '3' }]);

    assert.deepEqual(await values(client.consumer(topic, topic), 1), ['3']);
  });

  test('a reader reports records that were deleted while it was cut off', async (t) => {
    const [{ client, topic }, proxy] = [await newTopic(t, ['0']), await newProxy(t)];
    const records = connect(t, { addresses: [proxy.address, ADDRESS] }).reader(topic)[Symbol.asyncIterator]();
    await records.next();

    proxy.kill();
    await client.producer(topic).sendAll([{}, {}, {}]);
    await client.topics.trim(topic, 0, 3);

    await assert.rejects(records.next(), { reason: 'RECORDS_DELETED', message: /offsets 1 to 2/ });
  });

  test('a group commits only finished records', async (t) => {
    const { client, topic } = await newTopic(t, numbers(8));
    const join = () => client.consumer(topic, topic);

    await assert.rejects(async () => {
      for await (const { offset } of join()) if (offset === 2) throw new Error('failed');
    }, /failed/);
    assert.deepEqual(await values(join(), 2), ['2', '3']);
    for await (const batch of join().batches()) if (batch.length) break;
    const closed = join();
    for await (const { offset } of closed) if (offset === 4) await closed.close();

    const [last, offsets] = [join(), []];
    for await (const batch of last.batches()) {
      offsets.push(...batch.map(({ offset }) => offset));
      if (offsets.includes(7)) last.stop();
    }
    assert.deepEqual(offsets, [4, 5, 6, 7]);
    await client.producer(topic).send({ value: '8' });
    assert.deepEqual(await values(join(), 1), ['8']);
  });

  test('a worker accepts, retries and rejects', async (t) => {
    const { client, topic } = await newTopic(t, ['good', 'bad', 'later', 'broken']);
    const [seen, errors] = [[], []];
    const worker = client.worker(topic, 'g', { concurrency: 3, onError: (error) => errors.push(error.message) });

    await worker.run(({ value, failureCount }) => {
      if (seen.push(`${value} ${failureCount}`) === 6) worker.stop();
      if (`${value}` === 'bad') throw new Reject('no use');
      if (`${value}` === 'later' && !failureCount) throw new Retry('busy', 10);
      if (`${value}` === 'broken' && !failureCount) throw new Error('bug');
    });

    assert.deepEqual(seen.sort(), ['bad 0', 'broken 0', 'broken 1', 'good 0', 'later 0', 'later 1']);
    assert.deepEqual(errors, ['bug']);
    await until(async () => (await client.topics.list(`${topic}.g.dlq`)).length);
    assert.deepEqual(await values(client.reader(`${topic}.g.dlq`), 1), ['bad']);
  });

  test('a worker keeps a lease while its handler runs', async (t) => {
    const { client, topic } = await newTopic(t, ['slow']);
    const worker = client.worker(topic, 'g', { concurrency: 2, leaseMs: 9000 });
    const counts = [];

    await worker.run(async ({ deliveryCount }) => {
      counts.push(deliveryCount);
      await sleep(14_000); // longer than the lease with one extension
      worker.stop();
    });

    assert.deepEqual(counts, [1]);
  });

  test('a worker tells its handler when the lease cannot be extended', async (t) => {
    const { client, topic } = await newTopic(t, ['endless']);
    const worker = client.worker(topic, 'g', { create: { lease: { seconds: 1 }, leaseTotalMax: { seconds: 1 } } });
    let failure;

    await worker.run(async ({ signal }) => {
      worker.stop();
      await once(signal, 'abort');
      failure = signal.reason;
    });

    assert.match(failure.reason, /^LEASE_/);
  });
});
