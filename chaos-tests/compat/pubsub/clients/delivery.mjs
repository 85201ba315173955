// Publish, pull, streaming pull, acknowledgements and deadlines.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { INVALID_ARGUMENT, numbers, publish, texts, until } from './project.mjs';

const distinct = (messages) => new Set(messages.map((message) => message.id));

export async function shouldGiveEachSubscriptionWhatWasPublishedSinceItsCreation(project) {
  const { topic, subscription } = await project.create();
  await publish(topic, ['early']);
  const [late] = await topic.createSubscription('late');
  const attributes = { city: 'Zürich', empty: '' };
  const before = Date.now();

  const [id] = await publish(topic, ['new'], { attributes });

  assert.deepEqual(texts(await project.pull(subscription, 2)), ['early', 'new']);
  const received = project.listen(late);
  await until(() => received.length > 0);
  const [message] = received;
  assert.deepEqual([message.id, String(message.data), message.attributes, message.deliveryAttempt], [id, 'new', attributes, 0]);
  assert.ok(message.publishTime.getTime() >= before);
}

export async function shouldDeliverAgainAfterTheDeadline(project) {
  const { topic, subscription } = await project.create({ ackDeadlineSeconds: 10 });
  const [id] = await publish(topic, ['a']);
  const began = Date.now();
  await project.pull(subscription, 1);

  const [again] = await project.pull(subscription, 1);

  assert.equal(again.message.messageId, id);
  assert.ok(Date.now() - began >= 10_000);
}

export async function shouldAcknowledgeNackAndChangeDeadlines(project) {
  const { topic, subscription } = await project.create();
  await publish(topic, numbers(4));
  const [acknowledged, nacked, shortened] = await project.pull(subscription, 4);

  await project.ack(subscription, [acknowledged]);
  await project.ack(subscription, [acknowledged]);
  await project.setDeadline(subscription, [acknowledged, nacked], 0);
  await project.setDeadline(subscription, [shortened], 1);

  assert.deepEqual(texts(await project.pull(subscription, 2)), texts([nacked, shortened]));
  await project.assertDrained(topic, subscription);
}

export async function shouldLeaveToOthersWhatExceedsFlowControl(project) {
  const { topic, subscription } = await project.create();
  await publish(topic, numbers(20));
  // The limit applies to each stream.
  subscription.setOptions({ flowControl: { maxMessages: 3 }, streamingOptions: { maxStreams: 1 } });
  let isBusy = true;
  const received = project.listen(subscription, (message) => isBusy || message.ack());
  await until(() => received.length >= 3);

  const rest = await project.pull(subscription, 17);

  await project.setDeadline(subscription, rest, 0);
  isBusy = false;
  received.forEach((message) => message.ack());
  await until(() => distinct(received).size === 20);
}

export async function shouldCarryTenMegabytes(project) {
  const { topic, subscription } = await project.create();
  const data = randomBytes(9_999_000);

  await topic.publishMessage({ data });

  const received = project.listen(subscription);
  await until(() => received.length > 0);
  assert.ok(data.equals(received[0].data));
  await assert.rejects(topic.publishMessage({ data: Buffer.alloc(10_500_000) }), INVALID_ARGUMENT);
}

export async function shouldDeliverABurst(project) {
  const { topic, subscription } = await project.create();
  const missing = new Set(numbers(20_000));
  project.listen(subscription, (message) => {
    missing.delete(String(message.data));
    message.ack();
  });

  const ids = await publish(topic, [...missing]);

  assert.equal(new Set(ids).size, 20_000);
  await until(() => missing.size === 0);
}
