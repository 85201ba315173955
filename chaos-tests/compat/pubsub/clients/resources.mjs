// Topics and subscriptions in projects, and the status codes of bad input.
import assert from 'node:assert/strict';
import { ALREADY_EXISTS, FAILED_PRECONDITION, INVALID_ARGUMENT, NOT_FOUND, UNIMPLEMENTED, numbers, publish } from './project.mjs';

const names = ([resources]) => resources.map((one) => one.name);

export async function shouldManageTopicsAndSubscriptions(project) {
  const [topic] = await project.pubsub.createTopic('orders');
  const [subscription, created] = await topic.createSubscription('billing');
  assert.equal(created.ackDeadlineSeconds, 10);
  assert.equal(Number(created.messageRetentionDuration.seconds), 7 * 86_400);
  assert.deepEqual(names(await project.pubsub.getTopics()), [`projects/${project.id}/topics/orders`]);
  assert.deepEqual(names(await project.pubsub.getSubscriptions()), [subscription.name]);
  assert.deepEqual(names(await topic.getSubscriptions()), [subscription.name]);
  assert.deepEqual(await project.connect({ projectId: 'another' }).topic('orders').exists(), [false]);

  await topic.setMetadata({ labels: { team: 'shop' } });
  await subscription.setMetadata({ ackDeadlineSeconds: 30 });
  assert.deepEqual((await topic.getMetadata())[0].labels, { team: 'shop' });
  assert.equal((await subscription.getMetadata())[0].ackDeadlineSeconds, 30);

  await topic.delete();
  assert.equal((await subscription.getMetadata())[0].topic, '_deleted-topic_');
  await subscription.delete();
  assert.deepEqual([await topic.exists(), await subscription.exists()], [[false], [false]]);
}

export async function shouldRefuseBadInput(project) {
  const { pubsub } = project;
  const { topic, subscription } = await project.create();

  await assert.rejects(topic.create(), ALREADY_EXISTS);
  await assert.rejects(topic.createSubscription(subscription.name), ALREADY_EXISTS);
  await assert.rejects(pubsub.createTopic('google'), INVALID_ARGUMENT);
  await assert.rejects(topic.createSubscription('bad', { ackDeadlineSeconds: 601 }), INVALID_ARGUMENT);
  await assert.rejects(topic.createSubscription('bad', { filter: 'attributes.a =' }), INVALID_ARGUMENT);
  await assert.rejects(publish(pubsub.topic('missing'), ['a']), NOT_FOUND);
  await assert.rejects(project.streamFailure(pubsub.subscription('missing')), NOT_FOUND);
  await assert.rejects(subscription.seek('missing'), NOT_FOUND);
  await assert.rejects(publish(topic, ['']), INVALID_ARGUMENT);
  const attributes = Object.fromEntries(numbers(101).map((name) => [name, 'x']));
  await assert.rejects(publish(topic, ['a'], { attributes }), INVALID_ARGUMENT);
  await assert.rejects(project.ack(subscription, [{ ackId: 'nonsense' }]), INVALID_ARGUMENT);
  await project.assertDrained(topic, subscription);

  await pubsub.detachSubscription(subscription.name);
  await assert.rejects(project.pull(subscription, 1), FAILED_PRECONDITION);
}

export async function shouldLackSchemasIamAndExports(project) {
  const { topic, subscription } = await project.create();

  await assert.rejects(project.pubsub.createSchema('order', 'AVRO', '"string"'), UNIMPLEMENTED);
  await assert.rejects(topic.iam.getPolicy(), UNIMPLEMENTED);
  await assert.rejects(subscription.iam.setPolicy({ bindings: [] }), UNIMPLEMENTED);
  await assert.rejects(topic.createSubscription('export', { bigqueryConfig: { table: 'a.b.c' } }), UNIMPLEMENTED);
  await assert.rejects(topic.createSubscription('export', { cloudStorageConfig: { bucket: 'orders' } }), UNIMPLEMENTED);
}
