// @ts-check
// Live messages of 100 bytes, with each client's defaults: subscribe.mjs holdfast|nats publish|subscribe ADDRESSES SUBJECT SECONDS
import assert from 'node:assert';
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const [name, load, addresses, subject, seconds] = process.argv.slice(2);
const value = randomBytes(100);
/** Two rounds are in progress, so that one is encoded while the other one travels. */
const ROUND_MESSAGES = 2500;
const FIRST_MESSAGE_TIMEOUT_MS = 60_000;

class Meter {
  count = 0;
  start = performance.now();
  processor = process.cpuUsage();

  /** Prints the messages per second, the microseconds of processor time for each, and the dropped messages. */
  report(dropped = 0) {
    const { user, system } = process.cpuUsage(this.processor);
    console.log(`${this.count * 1000 / (performance.now() - this.start)} ${(user + system) / this.count} ${dropped}`);
  }
}

/** @param {() => Promise<unknown>} sendRound */
async function publish(sendRound) {
  const meter = new Meter();
  await Promise.all([1, 2].map(async () => {
    for (; performance.now() - meter.start < Number(seconds) * 1000; meter.count += ROUND_MESSAGES) await sendRound();
  }));
  meter.report();
}

/**
 * Measures for the given seconds from the first message on, so the publisher must run for longer.
 * @template Message
 * @param {AsyncIterable<Message>} messages @param {(message: Message) => number | undefined} sizeOf
 * @param {() => void} stop @param {() => number} dropped
 */
async function subscribe(messages, sizeOf, stop, dropped) {
  /** @type {Meter | undefined} */
  let meter;
  const timeout = setTimeout(() => assert.fail('no message has arrived'), FIRST_MESSAGE_TIMEOUT_MS);
  console.log('ready');
  for await (const message of messages) {
    assert(sizeOf(message) === value.length);
    if (!meter) {
      clearTimeout(timeout);
      meter = new Meter();
      setTimeout(() => {
        meter?.report(dropped());
        stop();
      }, Number(seconds) * 1000);
    }
    meter.count++;
  }
}

async function withHoldfast() {
  const { Client } = await import('../../client/node/dist/index.js');
  const client = new Client({ addresses });
  if (load === 'publish') {
    await publish(() => Promise.all(Array.from({ length: ROUND_MESSAGES }, () => client.publish(subject, value))));
  } else {
    let dropped = 0;
    const subscription = await client.subscribe(subject, { onMissed: (missed) => (dropped += missed.kind === 'dropped' ? missed.count : 0) });
    await subscribe(subscription, (message) => message.value?.length, subscription.stop, () => dropped);
  }
  await client.close();
}

async function withNats() {
  /** @type {typeof import('../../chaos-tests/compat/nats/clients/node_modules/@nats-io/transport-node/lib/mod.js')} */
  const { connect } = require('../../chaos-tests/compat/nats/clients/node_modules/@nats-io/transport-node');
  const connection = await connect({ servers: addresses.split(',') });
  if (load === 'publish') {
    await publish(() => {
      for (let i = 0; i < ROUND_MESSAGES; i++) connection.publish(subject, value);
      return connection.flush();
    });
  } else {
    const subscription = connection.subscribe(subject);
    await connection.flush();
    // nats-server disconnects a slow subscriber, and does not say how many messages it has dropped.
    await subscribe(subscription, (message) => message.data.length, () => subscription.unsubscribe(), () => 0);
  }
  await connection.close();
}

await (name === 'nats' ? withNats() : withHoldfast());
