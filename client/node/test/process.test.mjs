// Whole programs: their end, their event loop and their memory.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, test } from 'node:test';
import { build } from 'esbuild';
import { connect, newProxy, newTopic, numbers, program, start, stored, unique, until } from './cluster.mjs';

async function outputOf(running, status = 0) {
  assert.equal(await running.ended, status, running.output);
  return running.output;
}

const MEMORY = `const memoryMiB = () => {
  gc();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 2 ** 20;
};`;

describe('a program', { concurrency: true }, () => {
  // https://github.com/nats-io/nats.node/issues/33
  test('stores what it has not awaited, and ends with or without close', async (t) => {
    const { client, topic } = await newTopic(t);

    assert.equal(await outputOf(program(t, `for (let i = 0; i < 200; i++) client.producer('${topic}').send({ value: '0' });`)), '');
    assert.equal(await outputOf(program(t, `await client.subscribe('unread'); client.producer('${topic}').send({ value: '1' }); client.close();`)), '');

    assert.equal((await stored(client, topic)).length, 201);
  });

  test('is told of records that it loses', async (t) => {
    assert.match(await outputOf(program(t, "client.producer('t').send({}); client.publish('s', ''); process.exit();")),
      /1 records for topic t may be lost.*1 records for subjects may be lost/s);
    const { topic } = await newTopic(t, ['job']);
    assert.match(await outputOf(program(t, `client.worker('${topic}', 'g').run(() => process.exit());`)), /1 jobs of group g can come again/);
    assert.match(await outputOf(program(t, "client.producer('missing').send({});"), 1), /TOPIC_NOT_FOUND/);
  });

  // https://github.com/tulios/kafkajs/issues/153
  test('gets no warning of listeners for many calls with one signal', async (t) => {
    const code = `const { signal } = new AbortController();
      await Promise.all(Array.from({ length: 30 }, () => [client.subscribe('quiet', { signal }), client.publish('nobody', '', { signal })]).flat());
      await client.close();`;

    assert.equal(await outputOf(program(t, code)), '');
  });

  test('is warned if it leaves many clients open', async (t) => {
    // A client without a call would close its connection after a while.
    const code = `for (let i = 0; i < 102; i++) await new Client().subscribe('quiet');
      setImmediate(() => process.exit());`;

    assert.match(await outputOf(program(t, code)), /share one client/);
  });

  test('keeps its partition and its calls while it blocks the event loop', async (t) => {
    const { topic } = await newTopic(t, numbers(2));
    const code = `const consumer = client.consumer('${topic}', '${topic}');
      for await (const { offset } of consumer) {
        console.log(offset);
        if (offset) break;
        const published = client.publish('nobody', '', { timeoutMs: 8000 });
        await new Promise(setImmediate);
        await new Promise(setImmediate);
        block(16_000); // longer than all timers of the client
        await published;
      }`;

    assert.equal(await outputOf(program(t, code)), '0\n1\n');
  });

  test('is told if a blocked event loop has cost a partition', async (t) => {
    const { topic } = await newTopic(t, numbers(1));
    const code = `const consumer = client.consumer('${topic}', '${topic}', { processingTimeoutMs: 1000, onLost: () => consumer.stop() });
      for await (const record of consumer) block(6000);`;

    assert.match(await outputOf(program(t, code)), /raise processingTimeoutMs/);
  });

  test('ends after the timeout of close, although a handler hangs', async (t) => {
    const { topic } = await newTopic(t, ['job']);
    const code = `await new Promise((begun) => client.worker('${topic}', 'g').run(() => new Promise(() => begun())));
      await client.close({ timeoutMs: 10 }).catch(({ reason }) => console.log(reason));`;

    assert.match(await outputOf(program(t, code)), /DEADLINE_EXPIRED/);
  });

  test('is told if a blocked event loop has cost a lease, and begins no job without one', async (t) => {
    const { topic } = await newTopic(t, numbers(2));
    const code = `const worker = client.worker('${topic}', 'g', { leaseMs: 2000, prefetch: 2 });
      let hasBlocked = false;
      await worker.run(({ offset, deliveryCount }) => {
        if (!hasBlocked) hasBlocked = block(2500);
        if (offset === 1) worker.stop(console.log('delivery', deliveryCount));
      });`;

    const output = await outputOf(program(t, code));

    assert.match(output, /@0 failed: raise leaseMs, or do not block/);
    assert.doesNotMatch(output, /delivery 1\n/);
  });

  // https://github.com/SOHU-Co/kafka-node/issues/1231
  test('has bounded memory and is warned while the cluster is down, and can end', async (t) => {
    const proxy = await newProxy(t);
    proxy.kill();
    const code = `${MEMORY}
      const [producer, value] = [client.producer('t'), Buffer.alloc(10_000)];
      for (let i = 0; i < 20_000; i++) for (const sent of [producer.send({ value }), client.publish('s', value)]) sent.catch(() => {});
      await new Promise((resolve) => process.once('warning', resolve));
      console.log('MiB', memoryMiB());
      await client.close({ timeoutMs: 1 }).catch(({ reason }) => console.log(reason));`;

    const output = await outputOf(program(t, code, { HOLDFAST_ADDRESS: proxy.address }));

    assert.match(output, /still trying: cannot connect/);
    assert.match(output, /DEADLINE_EXPIRED/);
    assert.ok(/MiB (.*)/.exec(output)[1] < 120, output);
  });

  test('has bounded memory with slow handlers', async (t) => {
    const [{ client, topic }, subject, value] = [await newTopic(t), unique(), Buffer.alloc(500_000)];
    await client.producer(topic).sendAll(numbers(120).map(() => ({ value })));
    const code = `${MEMORY}
      const before = memoryMiB();
      const live = await client.subscribe('${subject}', { onMissed: ({ kind }) => live.stop(console.log(kind)) });
      const slow = [client.reader('${topic}'), client.consumer('${topic}', '${topic}', { windowRecords: 1000 })];
      for (const receiver of slow) await receiver[Symbol.asyncIterator]().next();
      const measured = new Promise((resolve) => process.stdin.on('end', () => resolve(console.log('MiB', memoryMiB() - before))).resume());
      client.worker('${topic}', 'g').run(() => measured);
      console.log('ready');
      await measured;
      for await (const message of live);
      await client.close();`;
    const running = program(t, code);
    await until(() => running.output);

    for (let i = 0; i < 200; i++) await client.publish(subject, value);
    running.child.stdin.end();

    const output = await outputOf(running);
    assert.match(output, /dropped/);
    assert.ok(/MiB (.*)/.exec(output)[1] < 60, output);
  });

  test('works as a bundle of either module format', async (t) => {
    const folder = mkdtempSync(`${tmpdir()}/holdfast-`);
    t.after(() => rmSync(folder, { recursive: true }));
    const contents = `import { AvroSerializer } from 'holdfast-client/avro';
      import { Client } from 'holdfast-client';
      const client = new Client();
      client.publish('nobody', new AvroSerializer(client, 't').subject).then(() => console.log('published'));`;

    for (const [format, outfile] of [['esm', `${folder}/app.mjs`], ['cjs', `${folder}/app.cjs`]]) {
      const stdin = { contents, resolveDir: new URL('.', import.meta.url).pathname };
      await build({ stdin, bundle: true, platform: 'node', format, outfile, logLevel: 'error' });
      assert.equal(await outputOf(start(t, [outfile])), 'published\n');
    }
  });

  test('with Express publishes, consumes, and stops cleanly at SIGTERM', async (t) => {
    const client = connect(t);
    // Only here can the example find its packages.
    const code = readFileSync(new URL('../../../examples/node/express-app.mjs', import.meta.url), 'utf8');
    const app = start(t, ['--input-type=module', '--eval', code], { PORT: '0' });
    await until(() => /port: \d+/.test(app.output));

    const url = `http://127.0.0.1:${/port: (\d+)/.exec(app.output)[1]}/signups/anna`;
    assert.equal((await fetch(url, { method: 'POST' })).status, 202);
    await until(() => app.output.includes('welcome anna'));
    app.child.kill('SIGTERM');

    assert.doesNotMatch(await outputOf(app), /Warning/);
    assert.deepEqual((await client.consumer('signups', 'welcome').lag()).map(({ lag }) => lag), [0]);
  });
});
