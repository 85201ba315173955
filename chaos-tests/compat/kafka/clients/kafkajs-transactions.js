// Uses transactions as programs with kafkajs do. Fails if a result is not as with Kafka.
//
//   node kafkajs-transactions.js HOST:PORT

const assert = require('node:assert/strict');
const {Kafka, logLevel} = require('kafkajs');

const kafka = new Kafka({clientId: 'test', brokers: [process.argv[2]], logLevel: logLevel.ERROR, retry: {retries: 10}});
const topic = 'kafkajs-transactions';

async function open() {
  const producer = kafka.producer({transactionalId: topic, transactionTimeout: 900000, maxInFlightRequests: 1});
  await producer.connect();
  return producer;
}

async function begin(producer, value) {
  const transaction = await producer.transaction();
  await transaction.send({topic, messages: [{value}]});
  return transaction;
}

function sendOffset(transaction, offset) {
  return transaction.sendOffsets({consumerGroupId: 'copier', topics: [{topic, partitions: [{partition: 0, offset}]}]});
}

// Reads until the last record before the end that the node names.
async function readToEnd(admin) {
  const [{high}] = await admin.fetchTopicOffsets(topic);
  const consumer = kafka.consumer({groupId: topic, maxWaitTimeInMs: 100});
  await consumer.connect();
  await consumer.subscribe({topic, fromBeginning: true});
  const values = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, event => reject(event.payload.error));
    consumer.run({
      eachMessage: async ({message}) => {
        values.push(String(message.value));
        if (Number(message.offset) + 1 === Number(high)) {
          resolve();
        }
      },
    });
  });
  await consumer.disconnect();
  return values;
}

async function main() {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({topics: [{topic}]});

  const earlier = await open();
  let transaction = await begin(earlier, 'aborted');
  await transaction.abort();
  transaction = await begin(earlier, 'a');
  await sendOffset(transaction, '1');
  await transaction.commit();
  const fenced = await begin(earlier, 'fenced');

  const later = await open();
  transaction = await begin(later, 'b');
  await assert.rejects(fenced.commit(), {type: 'INVALID_PRODUCER_EPOCH'});
  await transaction.commit();
  transaction = await begin(later, 'aborted');
  await sendOffset(transaction, '2');
  await transaction.abort();

  assert.deepEqual(await readToEnd(admin), ['a', 'b']);
  const [{partitions}] = await admin.fetchOffsets({groupId: 'copier', topics: [topic]});
  assert.equal(partitions[0].offset, '1');
  await Promise.all([earlier, later, admin].map(one => one.disconnect()));
}

main().then(() => console.log('passed'), error => {
  console.error(error);
  process.exit(1);
});
