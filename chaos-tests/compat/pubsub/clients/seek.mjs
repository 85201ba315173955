// Seeks to a time and to a snapshot.
import assert from 'node:assert/strict';
import { publish, texts, until } from './project.mjs';

export async function shouldSeekToATime(project) {
  const { topic, subscription } = await project.create({ retainAckedMessages: true });
  await publish(topic, ['before']);
  // A whole second, because this client sends the milliseconds of a time as microseconds.
  const between = Math.ceil((Date.now() + 1) / 1000) * 1000;
  await until(() => Date.now() > between);
  await publish(topic, ['after']);
  await project.ack(subscription, await project.pull(subscription, 2));

  await subscription.seek(new Date(between));

  assert.deepEqual(texts(await project.pull(subscription, 1)), ['after']);
  await project.assertDrained(topic, subscription);
}

export async function shouldSeekToASnapshot(project) {
  const { topic, subscription } = await project.create();
  await publish(topic, ['open']);
  const open = await project.pull(subscription, 1);
  await publish(topic, ['done']);
  await project.ack(subscription, await project.pull(subscription, 1));
  const [snapshot] = await subscription.createSnapshot('release');
  await publish(topic, ['later']);
  await project.ack(subscription, [...open, ...(await project.pull(subscription, 1))]);

  await subscription.seek('release');

  assert.deepEqual(texts(await project.pull(subscription, 2)), ['later', 'open']);
  await project.assertDrained(topic, subscription);
  assert.deepEqual((await project.pubsub.getSnapshots())[0].map((one) => one.name), [snapshot.name]);
  await snapshot.delete();
  assert.deepEqual((await project.pubsub.getSnapshots())[0], []);
}
