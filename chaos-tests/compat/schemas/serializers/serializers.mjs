// Confluent's serializers for Node.js. They write with the registry of node 2, and read with that of node 3.
// records.json has a record for each topic. The argument is a file with the descriptors of the folder shop.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createFileRegistry, fromBinary, fromJson, toJson } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import confluent from '@confluentinc/schemaregistry';
import { Kafka, logLevel } from 'kafkajs';

const records = JSON.parse(readFileSync('records.json', 'utf8'));
const types = createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(process.argv[2])));
const kafka = new Kafka({ brokers: ['127.0.0.1:9092'], logLevel: logLevel.ERROR });
const registry = (port) => new confluent.SchemaRegistryClient({ baseURLs: [`http://127.0.0.1:${port}`] });
const { VALUE } = confluent.SerdeType;
const DESERIALIZERS = { AVRO: confluent.AvroDeserializer, JSON: confluent.JsonDeserializer, PROTOBUF: confluent.ProtobufDeserializer };

function serialize(topic, { format, message, value, derived, fromText }) {
  if (format === 'PROTOBUF') {
    const serializer = new confluent.ProtobufSerializer(registry(8091), VALUE, { registry: types, autoRegisterSchemas: !fromText });
    return serializer.serialize(topic, fromJson(types.getMessage(message), value));
  }
  // These take no schema. They derive one from the value, or use that of the subject.
  const Serializer = format === 'AVRO' ? confluent.AvroSerializer : confluent.JsonSerializer;
  return new Serializer(registry(8091), VALUE, derived ? { autoRegisterSchemas: true } : { useLatestVersion: true }).serialize(topic, value);
}

async function deserialize(topic, bytes) {
  const { format, message } = records[topic];
  const value = await new DESERIALIZERS[format](registry(8101), VALUE, {}).deserialize(topic, bytes);
  return message ? toJson(types.getMessage(message), value) : JSON.parse(JSON.stringify(value));
}

const producer = kafka.producer();
await producer.connect();
let count = 0;
for (const [topic, record] of Object.entries(records)) {
  await producer.send({ topic, messages: [{ key: 'node', value: await serialize(topic, record) }] });
  count += record.derived ? 1 : 2;
}
await producer.disconnect();

const consumer = kafka.consumer({ groupId: 'node' });
await consumer.subscribe({ topics: Object.keys(records), fromBeginning: true });
const received = new Map();
await new Promise((resolve, reject) => {
  const eachMessage = async ({ topic, message }) => {
    received.set(`${topic}: from ${message.key} to node`, { topic, bytes: message.value });
    if (received.size === count) resolve();
  };
  consumer.run({ eachMessage }).catch(reject);
});
await consumer.disconnect();

for (const [name, { topic, bytes }] of received) {
  assert.deepEqual(await deserialize(topic, bytes), records[topic].value);
  console.log(`passed ${name}`);
}
