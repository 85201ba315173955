// Uses a node as programs with @platformatic/kafka do. Fails if a result is not as with Kafka.
//
//   node platformatic.mjs HOST:PORT

import assert from 'node:assert/strict';
import {Admin, Consumer, MessagesStreamModes, Producer, stringDeserializers, stringSerializers} from '@platformatic/kafka';

const connection = {clientId: 'test', bootstrapBrokers: [process.argv[2]]};
const topic = 'from-platformatic';

async function produce() {
  const producer = new Producer({...connection, serializers: stringSerializers, idempotent: true});
  const messages = [];
  for (let i = 0; i < 20; i++) {
    messages.push({topic, key: `key-${i}`, value: `value-${i}`, headers: {number: String(i)}});
  }
  await producer.send({messages, compression: 'gzip'});
  await producer.close();
}

async function consume(groupProtocol) {
  const groupId = `platformatic-${groupProtocol}`;
  const consumer = new Consumer({...connection, groupId, groupProtocol, deserializers: stringDeserializers});
  const stream = await consumer.consume({topics: [topic], mode: MessagesStreamModes.EARLIEST, autocommit: false});
  const values = new Set();
  for await (const message of stream) {
    assert.equal(message.value, `value-${message.headers.get('number')}`);
    values.add(message.value);
    await message.commit();
    if (values.size === 20) {
      break;
    }
  }
  await consumer.close(true);
  return groupId;
}

const admin = new Admin(connection);
await admin.createTopics({topics: [topic], partitions: 3, replicas: 1});
await produce();
for (const protocol of ['classic', 'consumer']) {
  const group = await consume(protocol);
  assert.ok((await admin.listGroups({types: ['consumer']})).has(group)); // groups without members have this type
}
await admin.deleteTopics({topics: [topic]});
await admin.close();
console.log('passed');
