// @ts-check
// One load of bench/clients.sh: load.mjs CLIENT LOAD ADDRESSES TOPIC SECONDS RECORDS
import assert from 'node:assert';
import { randomBytes, randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const [name, load, addresses, topic, seconds, records] = process.argv.slice(2);
const value = randomBytes(100);
const messages = Array.from({ length: 4000 }, (_, i) => ({ key: Buffer.from(`key-${i % 1000}`), value }));

class Meter {
  count = 0;
  start = performance.now();
  processor = process.cpuUsage();

  get isOver() {
    return this.count >= Number(records) || performance.now() - this.start >= Number(seconds) * 1000;
  }

  /** Prints the records per second, and the microseconds of processor time for each. */
  report() {
    const { user, system } = process.cpuUsage(this.processor);
    console.log(`${this.count * 1000 / (performance.now() - this.start)} ${(user + system) / this.count}`);
  }
}

/** @param {(batches: Iterable<typeof messages>) => Promise<unknown>} store */
async function produce(store) {
  await store([messages].values());
  if (load === 'outage') process.kill(process.pid, 'SIGSTOP');
  const meter = new Meter();
  await store(function* () {
    for (; !meter.isOver; meter.count += messages.length) yield messages;
  }());
  meter.report();
}

/** Returns the handler of batches. @param {() => void} stop */
function consume(stop) {
  /** @type {Meter | undefined} */
  let meter;
  let first = 0;
  let hasStopped = false;
  return (/** @type {{ value?: Buffer | null }[]} */ batch) => {
    for (const record of batch) assert(record.value?.length === value.length);
    if (!meter) {
      [meter, first] = [new Meter(), batch.length];
    } else if (!hasStopped) {
      meter.count += batch.length;
      hasStopped = meter.isOver || first + meter.count >= Number(records);
      if (hasStopped) {
        meter.report();
        stop();
      }
    }
  };
}

async function withHoldfast() {
  const { Client } = await import('../../client/node/dist/index.js');
  const client = new Client({ addresses });
  if (load === 'consume') {
    const consumer = client.consumer(topic, randomUUID());
    const handle = consume(() => consumer.stop());
    for await (const batch of consumer.batches()) handle(batch);
  } else {
    const producer = client.producer(topic);
    await produce((batches) => producer.sendAll(function* () {
      for (const batch of batches) yield* batch;
    }()));
  }
  await client.close();
}

async function withKafka() {
  /** @type {typeof import('../../chaos-tests/compat/kafka/clients/node_modules/kafkajs/types/index.js')} */
  const { Kafka, logLevel } = require('../../chaos-tests/compat/kafka/clients/node_modules/kafkajs');
  const kafka = new Kafka({ brokers: addresses.split(','), logLevel: logLevel.ERROR, retry: { retries: 1000 } });
  if (load === 'consume') {
    const consumer = kafka.consumer({ groupId: randomUUID(), maxWaitTimeInMs: 500 });
    const handle = consume(() => void consumer.disconnect());
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachBatch: async ({ batch }) => handle(batch.messages) });
  } else {
    const producer = kafka.producer({ idempotent: true });
    await producer.connect();
    // kafkajs has no buffer. Two senders let it encode one batch while the cluster stores another.
    await produce((batches) => Promise.all([1, 2].map(async () => {
      for (const batch of batches) await producer.send({ topic, messages: batch });
    })));
    await producer.disconnect();
  }
}

await (name === 'kafkajs' ? withKafka() : withHoldfast());
