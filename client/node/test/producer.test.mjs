import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ADDRESS, collect, connect, newProxy, newTopic, numbers, stored, until } from './cluster.mjs';

test('keeps all parts of a record', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic);
  const reused = Buffer.from([0, 255]);
  const fields = { eventTime: new Date(-1500), subject: 'a.b', replyTo: 'c' };

  const sent = [producer.send({ key: '', value: reused, headers: [['a', 'ü'], ['a', null]], priority: 0, messageId: 'é😀', ...fields }),
    producer.send({ headers: { b: '' } })];
  reused.fill(7);

  assert.deepEqual((await Promise.all(sent)).map(({ offset }) => offset), [0, 1]);
  const [full, empty] = await collect(client.reader(topic), 2);
  assert.deepEqual(full, { ...full, ...fields, key: Buffer.of(), value: Buffer.of(0, 255) });
  assert.deepEqual(full.headers.map(([name, value]) => `${name}=${value}`).sort(),
    ['a=null', 'a=ü', 'holdfast-message-id=é😀', 'holdfast-priority=0', 'holdfast-reply-to=c', 'holdfast-subject=a.b']);
  assert.deepEqual([empty.key, empty.value, empty.headers], [null, null, [['b', Buffer.of()]]]);
  assert.ok((await producer.send({ deliverAt: new Date(Date.now() + 3_600_000) })).scheduleId);
});

test('refuses a bad record, and stores its neighbours', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic);
  const bad = ['text', null, { vaule: 'x' }, { value: 7 }, { value: {} }, { headers: ['ab'] }, { priority: 10 }, { ttlMs: -1 },
    { eventTime: new Date('never') }, [], new Map(), Promise.resolve({}), { headers: 'a=b' }, { headers: { a: 1 } },
    { eventTime: 1_700_000_000 }, { ttlMs: new Date() }];

  await Promise.all([
    producer.send({ value: 'first', messageId: '\ud83d' }),
    ...bad.map((record) => assert.rejects(producer.send(record), /TypeError|RangeError/)),
    assert.rejects(producer.send({ value: Buffer.alloc(3 << 20) }), { reason: 'RECORD_TOO_LARGE', outcome: 'NOT_APPLIED' }),
    producer.send({ value: 'last' }),
  ]);

  await assert.rejects(producer.send({ value: Buffer.alloc(20 << 20) }), { reason: 'RECORD_TOO_LARGE', outcome: 'NOT_APPLIED' });
  await assert.rejects(client.producer('missing').sendAll([{}]), { reason: 'TOPIC_NOT_FOUND', outcome: 'NOT_APPLIED' });
  assert.deepEqual(await stored(client, topic), ['first', 'last']);
});

test('refuses a delay that is given as a time, and can cancel a delayed record', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic);

  for (const deliverAt of [3_600_000, Date.now() / 1000 + 60, new Date(Date.now() / 1000)]) await assert.rejects(producer.send({ deliverAt }), /use delayMs/);
  await assert.rejects(producer.send({ delayMs: new Date() }), /delayMs must be a number of milliseconds/);
  for (const record of [{ delayMs: 3_600_000 }, { deliverAt: Date.now() + 3_600_000 }]) {
    const { scheduleId } = await producer.send(record);
    await client.cancelScheduled(topic, scheduleId);
    await assert.rejects(client.cancelScheduled(topic, scheduleId), { reason: 'SCHEDULE_NOT_FOUND' });
  }

  assert.deepEqual(await stored(client, topic), []);
});

test('continues when its topic is created again', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic);
  await producer.send({ value: 'before' });

  await client.topics.delete(topic);
  await client.topics.create(topic);
  await producer.send({ value: 'after' });
  assert.deepEqual(await stored(client, topic), ['after']);

  await client.topics.delete(topic);
  await assert.rejects(producer.send({}), { reason: 'TOPIC_NOT_FOUND', outcome: 'NOT_APPLIED' });
});

test('stays usable after a wait has timed out or was cancelled', async (t) => {
  const { client: admin, topic } = await newTopic(t);
  const proxy = await newProxy(t);
  const producer = connect(t, proxy.address).producer(topic, { bufferBytes: 1 });
  await producer.send({ value: '0' });

  proxy.isMute = true;
  await assert.rejects(producer.send({ value: '1' }, { timeoutMs: 10 }), { reason: 'DEADLINE_EXPIRED', outcome: 'UNKNOWN' });
  await assert.rejects(producer.flush({ timeoutMs: 10 }), /flush has not finished within 10 ms/);
  await assert.rejects(producer.ready({ signal: AbortSignal.timeout(10) }), { name: 'TimeoutError' });
  proxy.isMute = false;
  proxy.cut();

  await producer.sendAll([{ value: '2' }]);
  assert.deepEqual(await stored(admin, topic), numbers(3));
});

test('keeps the order of each key while partitions are added', async (t) => {
  const { client, topic } = await newTopic(t, [], { partitioner: 'PARTITIONER_RANGES' });
  async function* records() {
    for (const value of numbers(3000)) {
      if (value === '1000') await client.topics.update(topic, { partitions: 3 });
      yield { key: `${value % 10}`, value };
    }
  }

  await client.producer(topic, { bufferBytes: 30_000 }).sendAll(records());

  const byKey = (a, b) => a % 10 - b % 10;
  assert.deepEqual((await stored(client, topic)).sort(byKey), numbers(3000).sort(byKey));
});

test('refuses callers who overrun the buffer, and serves those who wait', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic, { bufferBytes: 1 });

  const first = producer.send({ value: 'first' });
  await assert.rejects(producer.send({ value: 'refused' }), { reason: 'BUFFER_FULL', outcome: 'NOT_APPLIED' });
  await Promise.all([first, ...numbers(10).map(async (value) => {
    await producer.ready();
    await producer.send({ value });
  })]);

  assert.deepEqual(await stored(client, topic), ['first', ...numbers(10)]);
});

test('flushes when the client closes', async (t) => {
  const { client, topic } = await newTopic(t);
  const producer = client.producer(topic);

  numbers(5).forEach((value) => producer.send({ value }));
  await client.close();

  assert.deepEqual(await stored(connect(t), topic), numbers(5));
  await assert.rejects(producer.send({}), { reason: 'CLOSED' });
});

test('stores a record once if its response is lost', async (t) => {
  const [{ client, topic }, proxy] = [await newTopic(t), await newProxy(t)];
  const producer = connect(t, { addresses: [proxy.address, ADDRESS] }).producer(topic);
  await producer.send({ value: '0' });

  proxy.isMute = true;
  const sent = producer.send({ value: '1' });
  await until(async () => (await stored(client, topic)).length === 2);
  proxy.kill();

  assert.equal((await sent).duplicate, true);
  assert.deepEqual(await stored(client, topic), numbers(2));
});

test('says after the delivery timeout whether a record may be stored', async (t) => {
  const [{ client, topic }, proxy] = [await newTopic(t), await newProxy(t)];
  const producer = connect(t, proxy.address).producer(topic, { deliveryTimeoutMs: 2000 });
  await until(() => producer.send({}).catch(() => false));

  proxy.isMute = true;
  await assert.rejects(producer.send({ value: 'unanswered' }), { outcome: 'UNKNOWN' });
  proxy.kill();

  await until(() => producer.send({ value: 'unsent' }).catch(({ outcome }) => outcome === 'NOT_APPLIED'));
  assert.ok(!(await stored(client, topic)).includes('unsent'));
});
