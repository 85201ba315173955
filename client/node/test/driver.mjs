// The client of the fault scenarios: driver.mjs produce|read|consume|work ADDRESSES TOPIC [GROUP]
import { createInterface } from 'node:readline';
import { Client } from 'holdfast-client';

const [command, addresses, topic, group] = process.argv.slice(2);
const timeoutMs = 600_000;
const client = new Client({ addresses, requestTimeoutMs: timeoutMs });

const print = ({ key, value }) => new Promise((resolve) => process.stdout.write(`${key} ${value}\n`, resolve));

function untilEndOfInput(receiver) {
  process.stdin.on('end', receiver.stop).resume();
  return receiver;
}

if (command === 'produce') {
  const producer = client.producer(topic, { deliveryTimeoutMs: timeoutMs });
  for await (const line of createInterface({ input: process.stdin })) {
    const [key, value] = line.split(/ (.*)/);
    await producer.ready();
    producer.send({ key, value }).then(() => console.log(`stored ${value}`), (error) => console.log(`failed ${value} ${error.outcome}`));
  }
} else if (command === 'read') {
  for await (const record of untilEndOfInput(client.reader(topic, { consistency: 'any' }))) await print(record);
} else if (command === 'consume') {
  for await (const record of untilEndOfInput(client.consumer(topic, group))) await print(record);
} else if (command === 'work') {
  await untilEndOfInput(client.worker(topic, group, { create: false, concurrency: 100 })).run(print);
} else {
  throw new Error(`unknown command '${command}'`);
}
await client.close();
