// What the tests share. Google's client has its default settings, except for made-up credentials.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { PubSub, v1 } from '@google-cloud/pubsub';
import { OAuth2Client } from 'google-auth-library';

// Without these two variables, the client would call Google.
assert.match(process.env.PUBSUB_EMULATOR_HOST, /^127\.[\d.]+:\d+$/);
assert.equal(process.env.METADATA_SERVER_DETECTION, 'none');

const PATIENCE_MS = 100_000;

export const INVALID_ARGUMENT = { code: 3 };
export const NOT_FOUND = { code: 5 };
export const ALREADY_EXISTS = { code: 6 };
export const PERMISSION_DENIED = { code: 7 };
export const FAILED_PRECONDITION = { code: 9 };
export const UNIMPLEMENTED = { code: 12 };
export const UNAUTHENTICATED = { code: 16 };

export const numbers = (count) => Array.from({ length: count }, (_, i) => String(i));
export const texts = (pulled) => pulled.map(({ message }) => String(message.data)).sort();
export const publish = (topic, values, fields = {}) =>
  Promise.all(values.map((value) => topic.publishMessage({ data: Buffer.from(value), ...fields })));

export async function until(condition) {
  const end = performance.now() + PATIENCE_MS;
  while (!(await condition())) {
    assert.ok(performance.now() < end, `waited too long for ${condition}`);
    await sleep(20);
  }
}

export class Project {
  #open = [];

  constructor(id) {
    this.id = id;
    this.pubsub = this.connect();
    // Only this client has the unary calls. It does not read PUBSUB_EMULATOR_HOST itself.
    this.calls = new v1.SubscriberClient(this.pubsub.options);
    this.#open.push(this.calls);
  }

  connect(options = {}) {
    const authClient = new OAuth2Client({ credentials: { access_token: 'made-up' } });
    const pubsub = new PubSub({ projectId: this.id, authClient, ...options });
    this.#open.push(pubsub);
    return pubsub;
  }

  /** A topic with a subscription. Unless the options say otherwise, a pulled message does not return while a test runs. */
  async create(options = {}, id = 'orders') {
    const [topic] = await this.pubsub.createTopic(id);
    const [subscription] = await topic.createSubscription(`${id}-workers`, { ackDeadlineSeconds: 600, ...options });
    return { topic, subscription };
  }

  /** Pulls until at least that many messages have arrived. */
  async pull({ name: subscription }, count) {
    const pulled = [];
    await until(async () => {
      const [{ receivedMessages }] = await this.calls.pull({ subscription, maxMessages: 100 });
      return pulled.push(...receivedMessages) >= count;
    });
    return pulled;
  }

  ack({ name: subscription }, pulled) {
    return this.calls.acknowledge({ subscription, ackIds: pulled.map((one) => one.ackId) });
  }

  setDeadline({ name: subscription }, pulled, ackDeadlineSeconds) {
    return this.calls.modifyAckDeadline({ subscription, ackIds: pulled.map((one) => one.ackId), ackDeadlineSeconds });
  }

  /** Checks that a new message is the only one that arrives. */
  async assertDrained(topic, subscription, fields = {}) {
    await publish(topic, ['last'], fields);
    const pulled = await this.pull(subscription, 1);
    assert.deepEqual(texts(pulled), ['last']);
    await this.ack(subscription, pulled);
  }

  /** Starts a streaming pull. Returns the growing list of messages. */
  listen(subscription, handle = (message) => message.ack()) {
    const received = [];
    this.#open.push(subscription);
    subscription.on('message', (message) => {
      received.push(message);
      handle(message);
    });
    return received;
  }

  /** Rejects with the error that ends a streaming pull. */
  streamFailure(subscription) {
    this.listen(subscription);
    return new Promise((_, reject) => subscription.on('error', reject));
  }

  async close() {
    for (const one of this.#open.reverse()) await one.close();
  }
}
