// An Express app that publishes signups, consumes them, and stops cleanly: npm install express, then node express-app.mjs
// Try it with: curl -X POST localhost:3000/signups/anna
import { once } from 'node:events';
import express from 'express';
import { Client } from 'holdfast-client';

const client = new Client();
await client.topics.ensure('signups', { subjects: ['signups.>'] });

const app = express();
app.post('/signups/:name', async (request, response) => {
  const { stored } = await client.publish('signups.created', request.params.name, { timeoutMs: 5000 });
  response.status(202).json(stored);
});
const server = app.listen(Number(process.env.PORT ?? 3000));
await once(server, 'listening');

const consumer = client.consumer('signups', 'welcome');
process.once('SIGTERM', consumer.stop).once('SIGINT', consumer.stop);
console.log('listening on', server.address());

try {
  for await (const { value } of consumer) console.log(`welcome ${value}`);
} finally {
  // Requests in progress still need the client.
  await once(server.close(), 'close');
  await client.close({ timeoutMs: 10_000 });
}
