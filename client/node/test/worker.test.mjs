import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectQuietly, newTopic, numbers, until } from './cluster.mjs';

async function take(worker, count) {
  const jobs = [];
  await worker.run((job) => jobs.push(`${job.value} failed ${job.failureCount}`) === count && worker.stop());
  return jobs.sort();
}

const unfailed = (values) => values.map((value) => `${value} failed 0`).sort();

describe('a worker', { concurrency: true }, () => {
  test('gives prefetched jobs to idle workers when its handler becomes slow', async (t) => {
    const { client, topic } = await newTopic(t, numbers(200));
    const busy = client.worker(topic, 'g');
    const done = [];
    let others;

    await busy.run(async ({ value }) => {
      if (done.push(`${value}`) < 50) return;
      others = await take(client.worker(topic, 'g'), 150);
      busy.stop();
    });

    assert.deepEqual(others, unfailed(numbers(200).filter((value) => !done.includes(value))));
  });

  test('fails only the job whose handler has failed, and releases cancelled and waiting ones', async (t) => {
    const [{ topic }, { client, warnings }, stopper] = [await newTopic(t, numbers(5)), connectQuietly(t), new AbortController()];
    const { signal } = stopper;

    await client.worker(topic, 'g', { concurrency: 2, prefetch: 5, signal }).run(async ({ offset }) => {
      if (offset === 0) await sleep(600_000, undefined, { signal });
      stopper.abort();
      throw Object.create(null);
    });

    assert.deepEqual(await take(client.worker(topic, 'g'), 5), [...unfailed(['0', '2', '3', '4']), '1 failed 1'].sort());
    assert.equal(warnings.length, 1);
  });

  test('takes only the jobs of its selector', async (t) => {
    const { client, topic } = await newTopic(t);
    await client.producer(topic).sendAll(['us', 'eu'].map((region) => ({ value: region, headers: { region } })));

    assert.deepEqual(await take(client.worker(topic, 'g', { selector: "region = 'eu'" }), 1), unfailed(['eu']));
  });

  // https://github.com/googleapis/nodejs-pubsub/issues/1856
  test('has stored its accepts when the client is closed', async (t) => {
    const [{ client, topic }, { client: leaving }, done] = [await newTopic(t, numbers(300)), connectQuietly(t), []];
    const running = leaving.worker(topic, 'g', { concurrency: 10, leaseMs: 600_000 }).run(({ value }) => done.push(`${value}`));

    await until(() => done.length >= 100);
    await leaving.close();
    await running;
    await client.producer(topic).send({ value: '300' });

    assert.deepEqual(await take(client.worker(topic, 'g'), 301 - done.length), unfailed(numbers(301).filter((value) => !done.includes(value))));
  });
});
