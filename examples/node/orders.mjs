// Produces ten orders, and reads ten as a member of a consumer group. It finds the cluster as the command line does.
import { Client } from 'holdfast-client';

const client = new Client();
try {
  await client.topics.ensure('orders', { partitions: 3 });

  const orders = Array.from({ length: 10 }, (_, i) => ({ key: `customer-${i % 3}`, value: `order ${i}` }));
  await client.producer('orders').sendAll(orders);

  const consumer = client.consumer('orders', 'billing');
  let count = 0;
  for await (const record of consumer) {
    console.log(`${record.key} ${record.value}`);
    if (++count === orders.length) consumer.stop();
  }
} finally {
  await client.close();
}
