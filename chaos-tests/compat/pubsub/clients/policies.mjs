// What the settings of a subscription do.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { numbers, publish, texts, until } from './project.mjs';

export async function shouldKeepTheOrderOfEachKey(project) {
  const { topic, subscription } = await project.create({ enableMessageOrdering: true });
  topic.setPublishOptions({ messageOrdering: true });
  const byKey = { a: new Set(), b: new Set(), c: new Set() };
  project.listen(subscription, (message) => {
    byKey[message.orderingKey].add(String(message.data));
    message.ack();
  });

  await Promise.all(Object.keys(byKey).map((orderingKey) => publish(topic, numbers(30), { orderingKey })));

  await until(() => Object.values(byKey).every((values) => values.size === 30));
  Object.values(byKey).forEach((values) => assert.deepEqual([...values], numbers(30)));
}

export async function shouldConfirmOnlyTheLatestDeliveryWithExactlyOnce(project) {
  const { topic, subscription } = await project.create({ enableExactlyOnceDelivery: true });
  await publish(topic, ['a']);
  const received = project.listen(subscription, () => {});
  await until(() => received.length > 0);
  await project.setDeadline(subscription, received, 0);
  await until(() => received.length > 1);

  // One after the other: this client reports all ids of a request as failed if one is invalid.
  await assert.rejects(received[0].ackWithResponse(), { errorCode: 'INVALID' });
  assert.equal(await received.at(-1).ackWithResponse(), 'SUCCESS');
}

export async function shouldWaitBeforeARetry(project) {
  const { topic, subscription } = await project.create({ retryPolicy: { minimumBackoff: { seconds: 3 } } });
  await publish(topic, ['a']);

  const received = project.listen(subscription, (message) => message.nack());

  await until(() => received.length > 1);
  assert.ok(received[1].received - received[0].received >= 2300, 'the backoff varies by 20 %');
}

export async function shouldForwardADeadLetter(project) {
  const dead = await project.create({}, 'dead');
  const { topic, subscription } = await project.create({
    deadLetterPolicy: { deadLetterTopic: dead.topic.name, maxDeliveryAttempts: 5 },
  });
  await publish(topic, ['poison'], { attributes: { kind: 'order' } });

  const received = project.listen(subscription, (message) => message.nack());

  const [{ message }] = await project.pull(dead.subscription, 1);
  assert.deepEqual(received.map((one) => one.deliveryAttempt), [1, 2, 3, 4, 5]);
  assert.equal(String(message.data), 'poison');
  const { CloudPubSubDeadLetterSourceTopicPublishTime: time, ...others } = message.attributes;
  assert.equal(Date.parse(time), received[0].publishTime.getTime());
  assert.deepEqual(others, {
    kind: 'order',
    CloudPubSubDeadLetterSourceDeliveryCount: '5',
    CloudPubSubDeadLetterSourceSubscription: 'orders-workers',
    CloudPubSubDeadLetterSourceSubscriptionProject: project.id,
  });
}

export async function shouldFilterByAttributes(project) {
  const { topic, subscription } = await project.create({ filter: 'hasPrefix(attributes.region, "eu") AND NOT attributes:test' });

  await publish(topic, ['without']);
  await publish(topic, ['elsewhere'], { attributes: { region: 'us' } });
  await publish(topic, ['test'], { attributes: { region: 'eu', test: '' } });
  await publish(topic, ['match'], { attributes: { region: 'eu-west' } });

  assert.deepEqual(texts(await project.pull(subscription, 1)), ['match']);
  await project.assertDrained(topic, subscription, { attributes: { region: 'eu' } });
}

export async function shouldPushUntilTheEndpointAccepts(project) {
  const bodies = [];
  const endpoint = createServer(async (request, response) => {
    bodies.push(await json(request));
    response.writeHead(bodies.length === 1 ? 500 : 204).end();
  });
  await once(endpoint.listen(0, '127.0.0.1'), 'listening');
  try {
    const { topic, subscription } = await project.create({ pushEndpoint: `http://127.0.0.1:${endpoint.address().port}/` });

    const [id] = await publish(topic, ['a'], { attributes: { kind: 'order' } });

    await until(() => bodies.length > 1);
    for (const { message, subscription: name } of bodies) {
      assert.deepEqual([name, message.messageId, atob(message.data), message.attributes], [subscription.name, id, 'a', { kind: 'order' }]);
    }
    await subscription.delete();
  } finally {
    endpoint.close().closeAllConnections();
  }
}
