// The client of the fault scenarios: driver.mjs ROLE ADDRESSES TOPIC [GROUP]
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, HoldfastError } from 'holdfast-client';

const [command, addresses, topic, group] = process.argv.slice(2);
const timeoutMs = 600_000;
const client = new Client({ addresses, requestTimeoutMs: timeoutMs });

const print = ({ key, value }) => new Promise((resolve) => process.stdout.write(`${key} ${value}\n`, resolve));

function untilEndOfInput(receiver) {
  process.stdin.on('end', receiver.stop).resume();
  return receiver;
}

async function* input() {
  for await (const line of createInterface({ input: process.stdin })) {
    const [key, value] = line.split(/ (.*)/);
    yield { key, value };
  }
}

async function untilSuccess(call) {
  for (;; await sleep(100)) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      console.error(error.message);
    }
  }
}

/** Works on up to 100 lines at a time. */
function forEachLine(work) {
  const lines = input();
  return Promise.all(Array.from({ length: 100 }, async () => {
    for await (const line of lines) await work(line);
  }));
}

const copy = ({ key, value }, transaction) => transaction.send(group, { key, value });

if (command === 'produce') {
  const producer = client.producer(topic, { deliveryTimeoutMs: timeoutMs });
  for await (const { key, value } of input()) {
    await producer.ready();
    producer.send({ key, value }).then(() => console.log(`stored ${value}`), (error) => console.log(`failed ${value} ${error.outcome}`));
  }
} else if (command === 'read') {
  for await (const record of untilEndOfInput(client.reader(topic, { consistency: 'any' }))) await print(record);
} else if (command === 'consume') {
  for await (const record of untilEndOfInput(client.consumer(topic, group))) await print(record);
} else if (command === 'work') {
  await untilEndOfInput(client.worker(topic, group, { create: false, concurrency: 100 })).run(print);
} else if (command === 'subscribe') {
  for await (const message of untilEndOfInput(await client.subscribe(topic, { start: 'earliest' }))) await print(message);
} else if (command === 'transfer') {
  const transactions = await untilSuccess(() => client.transactions(group));
  await transactions.process(untilEndOfInput(client.consumer(topic, group)), (records, transaction) => records.forEach((one) => copy(one, transaction)));
} else if (command === 'settle') {
  const transactions = await untilSuccess(() => client.transactions(group));
  await transactions.process(untilEndOfInput(client.worker(topic, group, { create: false })), copy);
} else if (command === 'prepare') {
  await client.checker(group, ({ value }) => (value % 2 ? 'rollBack' : 'commit'));
  await forEachLine(async ({ key, value }) => {
    const prepared = await untilSuccess(() => client.prepare(topic, group, { key, value, messageId: value }));
    console.log(`stored ${value}`);
    if (value % 4 < 2) await (value % 4 ? prepared.rollBack() : prepared.commit()).catch((error) => console.error(error.message));
  });
} else if (command === 'relay-records') {
  const producer = client.producer(group);
  for await (const { value } of untilEndOfInput(client.consumer(topic, group))) producer.send({ key: Buffer.alloc(1000), value });
} else if (command === 'relay-jobs') {
  const producer = client.producer(group);
  await untilEndOfInput(client.worker(topic, group, { concurrency: 8 })).run(({ value }) => {
    producer.send({ key: Buffer.alloc(1000), value });
  });
} else if (command === 'request') {
  const requests = await client.subscribe(topic, { group: topic });
  const answering = (async () => {
    for await (const request of requests) request.reply(request.value, { timeoutMs: 5000 }).catch((error) => console.error(error.message));
  })();
  await forEachLine(async ({ key, value }) => console.log(`stored ${(await untilSuccess(() => client.request(topic, value, { key }))).value}`));
  requests.stop();
  await answering;
} else {
  throw new Error(`unknown command '${command}'`);
}
await client.close();
