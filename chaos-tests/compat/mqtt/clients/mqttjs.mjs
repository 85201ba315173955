// Uses MQTT.js with its default settings. Arguments: the addresses of two servers of a cluster, and a URL for WebSocket. Prints "passed".
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import mqtt from 'mqtt';

const [first, second] = process.argv.slice(2, 4).map((address) => `mqtt://${address}`);
const web = process.argv[4];
const version5 = { protocolVersion: 5 };

// Listens before it connects, since a resumed session sends at once.
async function open(url, options) {
  const client = mqtt.connect(url, options);
  const messages = on(client, 'message');
  [client.answer] = await once(client, 'connect');
  client.next = async () => (await messages.next()).value[2];
  client.nextText = async () => (await client.next()).payload.toString();
  return client;
}

async function keepsOrderAtEachQos(url, name) {
  const [subscriber, publisher] = [await open(url), await open(first)];
  for (const qos of [0, 1, 2]) {
    await subscriber.subscribeAsync(`js/${name}/${qos}/+`, { qos });
    const texts = Array.from({ length: 200 }, (_, number) => `${qos}-${number}`);
    // The client has no limit for messages in flight, and Mosquitto takes 20.
    for (let start = 0; start < texts.length; start += 20) {
      await Promise.all(texts.slice(start, start + 20).map((text) => publisher.publishAsync(`js/${name}/${qos}/a`, text, { qos })));
    }
    for (const text of texts) assert.equal(await subscriber.nextText(), text);
  }
  const large = Buffer.from(Array.from({ length: 300_000 }, (_, index) => index % 256));
  await subscriber.publishAsync(`js/${name}/1/v1.2 *>%é`, large, { qos: 1 });
  const { topic, payload } = await subscriber.next();
  assert.deepEqual([topic, payload.equals(large)], [`js/${name}/1/v1.2 *>%é`, true]);
  await Promise.all([subscriber.endAsync(), publisher.endAsync()]);
}

// The client ignores the Receive Maximum of the server.
async function publishesABurst() {
  const client = await open(first, version5);
  client.on('disconnect', ({ reasonCode }) => assert.fail(`disconnected with ${reasonCode}`));
  await Promise.all(Array.from({ length: 3000 }, (_, number) => client.publishAsync('js/burst', `${number}`, { qos: 1 })));
  await client.endAsync();
}

async function answersRequests() {
  const [service, caller] = [await open(first, version5), await open(second, version5)];
  await service.subscribeAsync('js/service', { qos: 1, properties: { subscriptionIdentifier: 7 } });
  await caller.subscribeAsync('js/answers/1');
  const properties = {
    responseTopic: 'js/answers/1',
    correlationData: Buffer.from([0, 255, 10]),
    contentType: 'text/plain',
    payloadFormatIndicator: true,
    userProperties: { tag: ['a', 'b'], city: 'Zürich' },
  };
  for (const qos of [0, 1]) {
    await caller.publishAsync('js/service', 'question', { qos, properties });
    const { properties: got } = await service.next();
    assert.deepEqual({ ...got, userProperties: { ...got.userProperties } }, { ...properties, subscriptionIdentifier: 7 });
    await service.publishAsync(got.responseTopic, 'answer', { properties: { correlationData: got.correlationData } });
    assert.deepEqual((await caller.next()).properties.correlationData, properties.correlationData);
  }
  await Promise.all([service.endAsync(), caller.endAsync()]);
}

async function reconnectsAfterItsWill() {
  const watcher = await open(second);
  await watcher.subscribeAsync('js/status', { qos: 1 });
  const device = await open(first, { will: { topic: 'js/status', payload: 'offline', qos: 1 } });
  await device.subscribeAsync('js/device', { qos: 1 });
  const subscribedAgain = new Promise((resolve) => device.on('packetreceive', ({ cmd }) => cmd === 'suback' && resolve()));
  device.stream.destroy();
  assert.equal(await watcher.nextText(), 'offline');
  await subscribedAgain;
  await watcher.publishAsync('js/device', 'hello', { qos: 1 });
  assert.equal(await device.nextText(), 'hello');
  await Promise.all([watcher.endAsync(), device.endAsync()]);
}

async function isTakenOver() {
  const options = { clientId: 'js-twin', clean: false, reconnectPeriod: 0 };
  const older = await open(first, options);
  await older.subscribeAsync('js/twin', { qos: 1 });
  const closed = new Promise((resolve) => older.once('close', resolve));
  const newer = await open(second, options);
  await closed;
  assert.equal(newer.answer.sessionPresent, true);
  await newer.publishAsync('js/twin', 'for the newer one', { qos: 1 });
  assert.equal(await newer.nextText(), 'for the newer one');
  await Promise.all([older.endAsync(true), newer.endAsync()]);
}

await keepsOrderAtEachQos(second, 'tcp');
await keepsOrderAtEachQos(web, 'web');
await publishesABurst();
await answersRequests();
await reconnectsAfterItsWill();
await isTakenOver();
console.log('passed');
