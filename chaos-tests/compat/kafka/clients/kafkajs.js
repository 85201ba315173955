// Uses a node as programs with kafkajs do. Fails if a result is not as with Kafka.
//
//   node kafkajs.js HOST:PORT

const assert = require('node:assert/strict');
const {CompressionTypes, ConfigResourceTypes, Kafka, logLevel} = require('kafkajs');

const kafka = new Kafka({clientId: 'test', brokers: [process.argv[2]], logLevel: logLevel.ERROR});
const topic = 'from-kafkajs';
const group = 'kafkajs';

async function administrate(admin) {
  assert.equal(await admin.createTopics({topics: [{topic, numPartitions: 2}]}), true);
  assert.equal(await admin.createTopics({topics: [{topic, numPartitions: 2}]}), false, 'it exists');
  await admin.createPartitions({topicPartitions: [{topic, count: 3}]});
  const {topics} = await admin.fetchTopicMetadata({topics: [topic]});
  assert.equal(topics[0].partitions.length, 3);
  assert.ok((await admin.listTopics()).includes(topic));

  const {brokers, controller} = await admin.describeCluster();
  assert.ok(brokers.some(broker => broker.nodeId === controller));

  const resource = {type: ConfigResourceTypes.TOPIC, name: topic};
  await admin.alterConfigs({resources: [{...resource, configEntries: [{name: 'retention.ms', value: '86400000'}]}]});
  const {resources} = await admin.describeConfigs({resources: [resource]});
  assert.equal(resources[0].configEntries.find(entry => entry.configName === 'retention.ms').configValue, '86400000');
}

async function produce() {
  const producer = kafka.producer({idempotent: true, maxInFlightRequests: 1});
  await producer.connect();
  for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
    const messages = [];
    for (let i = 0; i < 10; i++) {
      messages.push({key: `key-${i}`, value: `value-${i}`, headers: {number: String(i)}});
    }
    const sent = await producer.send({topic, compression, messages});
    assert.ok(sent.every(one => one.errorCode === 0));
  }
  await producer.disconnect();
}

async function consume(expected) {
  const consumer = kafka.consumer({groupId: group});
  await consumer.connect();
  await consumer.subscribe({topic, fromBeginning: true});
  const values = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, event => reject(event.payload.error));
    consumer.run({
      eachMessage: async ({message}) => {
        assert.equal(`value-${message.headers.number}`, message.value.toString());
        values.push(message.value.toString());
        if (values.length === expected) {
          resolve();
        }
      },
    }).catch(reject);
  });
  await consumer.disconnect(); // commits the offsets
  return values;
}

async function administrateGroup(admin) {
  const {groups} = await admin.listGroups();
  assert.ok(groups.some(one => one.groupId === group));
  assert.equal((await admin.describeGroups([group])).groups[0].state, 'Empty');
  const ends = await admin.fetchTopicOffsets(topic);
  assert.equal(ends.reduce((sum, one) => sum + Number(one.offset), 0), 20);
  const [committed] = await admin.fetchOffsets({groupId: group, topics: [topic]});
  for (const {partition, offset} of committed.partitions) {
    assert.equal(offset, ends.find(one => one.partition === partition).offset);
  }
  await admin.setOffsets({groupId: group, topic, partitions: [{partition: 0, offset: '0'}]});
  await admin.resetOffsets({groupId: group, topic, earliest: true});
  assert.equal((await consume(20)).length, 20, 'once more');
  await admin.deleteGroups([group]);
  await admin.deleteTopicRecords({topic, partitions: [{partition: 0, offset: '1'}]});
  const [first] = (await admin.fetchTopicOffsets(topic)).filter(one => one.partition === 0);
  assert.equal(first.low, '1');
  await admin.deleteTopics({topics: [topic]});
  while ((await admin.listTopics()).includes(topic)) { // another node can learn of it a moment later
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

async function main() {
  const admin = kafka.admin();
  await admin.connect();
  await administrate(admin);
  await produce();
  assert.equal((await consume(20)).length, 20);
  await administrateGroup(admin);
  await admin.disconnect();
}

main().then(() => console.log('passed'), failure => {
  console.error(failure);
  process.exit(1);
});
