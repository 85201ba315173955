// One topic as a log, a work queue and a subscription. Each of the three readers prints all five messages.
import { Client } from 'holdfast-client';

const client = new Client();
await client.topics.ensure('shop', { subjects: ['orders.>'] });
for (const number of '12345') await client.publish('orders.eu.created', number);

const [worker, subscription] = [client.worker('shop', 'billing'), await client.subscribe('orders.*.created', { start: 'earliest' })];
let [jobs, messages] = [0, 0];
for await (const record of client.reader('shop', { stopAtEnd: true })) console.log(`log: ${record.value}`);
await worker.run((job) => {
  console.log(`queue: ${job.value}`);
  if (++jobs === 5) worker.stop();
});
for await (const message of subscription) {
  console.log(`subscriber: ${message.value}`);
  if (++messages === 5) break;
}
await client.close();
