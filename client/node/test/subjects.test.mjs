import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ADDRESS, collect, connect, connectQuietly, newProxy, newTopic, numbers, stored, unique, until, values } from './cluster.mjs';

async function newHome(t) {
  const prefix = unique();
  return { ...await newTopic(t, [], { subjects: [`${prefix}.>`] }), prefix };
}

describe('subjects', { concurrency: true }, () => {
  test('live messages arrive in order, and a refused one fails alone', async (t) => {
    const [client, prefix] = [connect(t), unique()];
    const subscription = await client.subscribe([`${prefix}.*`, `${prefix}.>`]);

    const refused = ['a..b', `${prefix}.*`, ''].map((subject) => assert.rejects(client.publish(subject, 'bad'), { outcome: 'NOT_APPLIED' }));
    const results = await Promise.all(numbers(100).map((value) => client.publish(`${prefix}.a`, value, { key: 'k', headers: { h: value } })));
    await Promise.all(refused);

    const messages = await collect(subscription, 100);
    assert.deepEqual(messages.map(({ subject, key, value, headers }) => `${subject} ${key} ${value} ${headers}`),
      numbers(100).map((i) => `${prefix}.a k ${i} h,${i}`));
    assert.deepEqual([results[0].stored, messages[0].stored], [undefined, undefined]);
  });

  test('a subscription continues after a saved position', async (t) => {
    const { client, topic, prefix } = await newHome(t);
    const results = await Promise.all(numbers(5).map((value) => client.publish(`${prefix}.${value % 2}`, value)));
    const first = await client.subscribe(`${prefix}.*`, { start: 'earliest' });

    assert.deepEqual(await values(await client.subscribe(`${prefix}.*`, { start: 'earliest', after: first.position }), 5), numbers(5));
    assert.deepEqual(await values(first, 2), ['0', '1']);
    assert.deepEqual(await values(await client.subscribe(`${prefix}.*`, { start: 'earliest', after: first.position }), 3), ['2', '3', '4']);
    assert.deepEqual((await values(await client.subscribe(`${prefix}.*`, { lastValues: true }), 2)).sort(), ['3', '4']);
    assert.deepEqual(results[4].stored, { ...results[4].stored, topic, partition: 0, offset: 4 });
  });

  test('a subscription misses no stored message when it reconnects, and reports the reconnect', async (t) => {
    const [{ client, prefix }, proxy, missed] = [await newHome(t), await newProxy(t), []];
    const subscription = await connect(t, { addresses: [proxy.address, ADDRESS] }).subscribe(`${prefix}.a`, { onMissed: (gap) => missed.push(gap) });

    proxy.kill();
    await Promise.all(numbers(3).map((value) => client.publish(`${prefix}.a`, value)));

    assert.deepEqual(await values(subscription, 3), numbers(3));
    assert.deepEqual(missed, [{ kind: 'reconnected' }]);
  });

  test('a publish without an answer is not repeated', async (t) => {
    const [{ client, topic, prefix }, proxy] = [await newHome(t), await newProxy(t)];
    const publisher = connect(t, { addresses: [proxy.address, ADDRESS] });
    await publisher.publish(`${prefix}.a`, '0');

    proxy.isMute = true;
    const unanswered = assert.rejects(publisher.publish(`${prefix}.a`, '1'), { outcome: 'UNKNOWN' });
    await until(async () => (await stored(client, topic)).length === 2);
    const next = publisher.publish(`${prefix}.a`, '2');
    proxy.kill();
    await Promise.all([unanswered, next]);

    assert.deepEqual(await stored(client, topic), numbers(3));
  });

  test('one member of a group answers each request', async (t) => {
    const [{ client }, subject, seen] = [connectQuietly(t), unique(), []];
    await assert.rejects(client.request(subject, ''), { reason: 'NO_RESPONDERS' });
    for (const member of [await client.subscribe(subject, { group: 'g' }), await client.subscribe(subject, { group: 'g' })]) {
      (async () => {
        for await (const request of member) if (request.value && seen.push(`${request.value}`)) await request.reply(`re ${request.value}`);
      })();
    }

    const reused = Buffer.alloc(1);
    const replies = await Promise.all(numbers(10).map((value) => client.request(subject, reused.fill(value), { timeoutMs: 60_000 })));

    assert.deepEqual(replies.map(({ value }) => `${value}`), numbers(10).map((value) => `re ${value}`));
    assert.deepEqual(seen.sort(), numbers(10));
    await assert.rejects(client.request(subject, null, { timeoutMs: 100 }), { reason: 'DEADLINE_EXPIRED' });
  });
});
