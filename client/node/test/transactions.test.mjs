import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ADDRESS, connectQuietly, newProxy, newTopic, numbers, stored, unique, until, values } from './cluster.mjs';

async function newTransfer(t, count, options) {
  const [{ client: admin, topic: source }, { topic: target }] = [await newTopic(t, numbers(count)), await newTopic(t)];
  const { client, warnings } = connectQuietly(t, options);
  return { client, warnings, source, target, transactions: await client.transactions(source), results: () => stored(admin, target) };
}

describe('transactions', { concurrency: true }, () => {
  test('store all records or none', async (t) => {
    const { source, target, transactions, results } = await newTransfer(t, 0);
    const large = Buffer.alloc(600_000, 'x');
    let ended;

    await assert.rejects(transactions.run((transaction) => [target, 'missing'].forEach((topic) => transaction.send(topic, {}))),
      { reason: 'TOPIC_NOT_FOUND', outcome: 'NOT_APPLIED' });
    await assert.rejects(transactions.run((transaction) => numbers(60).forEach(() => transaction.send(target, { value: large }))), { reason: 'BUFFER_FULL' });
    await Promise.all(numbers(2).map(() => transactions.run((transaction) => {
      for (const value of ['a', large, large]) [source, target].forEach((topic) => transaction.send(topic, { value }));
      ended = transaction;
    })));

    assert.throws(() => ended.send(target, {}), { reason: 'TRANSACTION_NOT_OPEN' });
    assert.deepEqual((await results()).map(({ length }) => length), [1, 600_000, 600_000, 1, 600_000, 600_000]);
  });

  test('give a consumer its records again after an abort', async (t) => {
    const { client, source, target, transactions, results } = await newTransfer(t, 3);
    const [consumer, seen] = [client.consumer(source, source), []];

    for await (const { value } of consumer) {
      const attempt = seen.push(`${value}`);
      await transactions.run((transaction) => {
        if (attempt === 2) throw new Error('bug');
        transaction.send(attempt === 3 ? 'missing' : target, { value });
      }, { input: consumer }).catch(() => undefined);
      if (attempt === 4) await assert.rejects(transactions.run(assert.fail, { input: consumer }));
      if (attempt === 5) consumer.stop();
    }

    assert.deepEqual(seen, ['0', '1', '1', '1', '2']);
    assert.deepEqual(await results(), numbers(3));
  });

  test('give a consumer its record again after the timeout of a handler, which then cannot commit', async (t) => {
    const { client, source, target, transactions, results } = await newTransfer(t, 1);
    const [consumer, hang] = [client.consumer(source, source), Promise.withResolvers()];
    const hanging = (transaction) => {
      transaction.send(target, { value: 'late' });
      return hang.promise;
    };
    let attempts = 0;

    for await (const { value } of consumer) {
      if (++attempts === 1) {
        await assert.rejects(transactions.run(hanging, { input: consumer, timeoutMs: 10 }), { reason: 'DEADLINE_EXPIRED' });
      } else {
        hang.resolve();
        await transactions.run((transaction) => transaction.send(target, { value }), { input: consumer });
        consumer.stop();
      }
    }

    assert.deepEqual(await results(), ['0']);
  });

  test('commit although onRetry throws', async (t) => {
    const proxy = await newProxy(t);
    const onRetry = () => assert.fail('bug');
    const { warnings, target, transactions, results } = await newTransfer(t, 0, { addresses: [proxy.address, ADDRESS], onRetry });

    proxy.kill();
    await transactions.run((transaction) => transaction.send(target, { value: 'once' }));
    const reader = connectQuietly(t, { addresses: [proxy.address, ADDRESS], onRetry });
    assert.deepEqual(await stored(reader.client, target), ['once']);

    assert.deepEqual(await results(), ['once']);
    assert.ok([...warnings, ...reader.warnings].includes('onRetry has thrown an exception: bug'));
  });

  test('give a consumer its record again if the signal has fired before', async (t) => {
    const { client, source, transactions } = await newTransfer(t, 2);
    const [consumer, seen] = [client.consumer(source, source), []];

    for await (const { value } of consumer) {
      if (seen.push(`${value}`) === 2) break;
      await assert.rejects(transactions.run(assert.fail, { input: consumer, signal: AbortSignal.abort() }), { name: 'AbortError' });
    }

    assert.deepEqual(seen, ['0', '0']);
  });

  for (const kind of ['consumer', 'worker']) {
    test(`end the loop of a ${kind} that sends to a missing topic, and count no failure`, async (t) => {
      const { client, source, transactions } = await newTransfer(t, 1);
      const first = client[kind](source, source);
      let calls = 0;

      await assert.rejects(transactions.process(first, (_, transaction) => {
        if (++calls === 2) first.stop();
        transaction.send('missing', {});
      }), { reason: 'TOPIC_NOT_FOUND' });

      const [receiver, failures] = [client[kind](source, source), []];
      await transactions.process(receiver, ({ failureCount = 0 }) => {
        failures.push(failureCount);
        receiver.stop();
      });
      assert.deepEqual([calls, failures], [1, [0]]);
    });

    test(`copy each record of a ${kind} once while connections break`, async (t) => {
      const proxy = await newProxy(t);
      const { client, source, target, transactions, results } = await newTransfer(t, 30, { addresses: proxy.address });
      const receiver = kind === 'worker' ? client.worker(source, 'g', { leaseMs: 3000 }) : client.consumer(source, source, { windowRecords: 1 });
      let calls = 0;

      const running = transactions.process(receiver, (input, transaction) => {
        if (++calls % 4 === 0 && calls < 30) setTimeout(proxy.cut, calls);
        for (const { value } of [input].flat()) transaction.send(target, { value });
      });
      await until(async () => new Set(await results()).size === 30);
      receiver.stop();
      await running;

      assert.deepEqual((await results()).sort(), numbers(30).sort());
    });

    test(`end the loop of a ${kind} that is fenced, and leave its records to the next one`, async (t) => {
      const { client, source, transactions } = await newTransfer(t, 1);
      const next = await client.transactions(source);

      await assert.rejects(transactions.process(client[kind](source, source), () => {}), { reason: 'PRODUCER_FENCED', outcome: 'NOT_APPLIED' });

      const receiver = client[kind](source, source);
      await next.process(receiver, receiver.stop);
    });
  }

  test('end the loop of a consumer after an exception, and retry a job', async (t) => {
    const { client, source, target, transactions, results } = await newTransfer(t, 1);
    const worker = client.worker(source, 'g');

    await assert.rejects(transactions.process(client.consumer(source, source), () => assert.fail('bug')), /bug/);
    await transactions.process(worker, ({ failureCount }, transaction) => {
      transaction.send(target, { value: `failed ${failureCount}` });
      assert.ok(failureCount);
      worker.stop();
    });

    assert.deepEqual(await values(client.consumer(source, source), 1), ['0']);
    assert.deepEqual(await results(), ['failed 1']);
  });
});

describe('prepared records', { concurrency: true }, () => {
  test('are appended only after a commit', async (t) => {
    const { client, topic } = await newTopic(t);
    const [kept, dropped] = [await client.prepare(topic, 'g', { value: 'kept', messageId: 'm' }), await client.prepare(topic, 'g', { value: 'dropped' })];
    assert.deepEqual(await stored(client, topic), []);

    await dropped.rollBack();
    assert.deepEqual([await kept.commit(), kept.messageId], [{ partition: 0, offset: 0 }, 'm']);

    await assert.rejects(dropped.commit(), { reason: 'ALREADY_DECIDED' });
    assert.deepEqual(await stored(client, topic), ['kept']);
  });

  test('are decided by a checker that has reconnected', async (t) => {
    const [{ client: admin, topic }, proxy, group] = [await newTopic(t), await newProxy(t), unique()];
    const { client, warnings } = connectQuietly(t, { addresses: [proxy.address, ADDRESS] });
    await client.checker(group, ({ value }) => (value ? `${value}` : assert.fail('no database')));
    proxy.kill();

    const prepared = [];
    for (const value of ['rollBack', 'unknown', 'yes', null, 'commit']) prepared.push(await admin.prepare(topic, group, { value }));

    assert.deepEqual(await values(admin.reader(topic), 1), ['commit']);
    await until(() => [/must return/, /no database/].every((pattern) => warnings.some((warning) => pattern.test(warning))));
    await assert.rejects(prepared[0].commit(), { reason: 'ALREADY_DECIDED' });
    await prepared[1].commit();
  });
});
