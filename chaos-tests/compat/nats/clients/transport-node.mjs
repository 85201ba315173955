// Uses NATS's client for Node.js with its default settings, but waits longer for answers. The first argument is the address of a server
// in a cluster. The script asks for that server to be stopped, and prints "passed" at its end. It asks the second address for JetStream.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, headers } from '@nats-io/transport-node';

const patience = { timeout: 120_000 };
const address = process.argv[2];
const open = () => connect({ servers: address });
const client = await open();
const service = await open();

async function all(subscription) {
  const messages = [];
  for await (const message of subscription) messages.push(message);
  return messages;
}

async function passesHeaders() {
  const subscription = service.subscribe('node.news.*', { max: 1 });
  await service.flush();
  const sent = headers();
  sent.append('Tag', 'a');
  sent.append('Tag', 'b');
  sent.append('city', 'Zürich');
  client.publish('node.news.eu', 'goal', { headers: sent, reply: 'node.answers' });

  const [message] = await all(subscription);
  assert.deepEqual(
    [message.subject, message.reply, message.string(), message.headers.values('Tag'), message.headers.get('city')],
    ['node.news.eu', 'node.answers', 'goal', ['a', 'b'], 'Zürich'],
  );
}

async function sharesWorkAndDrains() {
  const members = [await open(), await open()];
  const shares = members.map((member) => all(member.subscribe('node.jobs', { queue: 'workers' })));
  await Promise.all(members.map((member) => member.flush()));
  const jobs = Array.from({ length: 200 }, (_, job) => job);
  jobs.forEach((job) => client.publish('node.jobs', String(job)));
  await client.flush();

  await Promise.all(members.map((member) => member.drain()));
  const got = await Promise.all(shares);
  assert.deepEqual(got.flat().map((message) => Number(message.string())).sort((a, b) => a - b), jobs);
  assert.ok(got.every((share) => share.length > 0));
  assert.ok(members.every((member) => member.isClosed()));
}

async function answersRequests() {
  service.subscribe('node.shout', { callback: (_, request) => request.respond(request.string() + '!') });
  await service.flush();

  assert.equal((await client.request('node.shout', 'hello', patience)).string(), 'hello!');
  await assert.rejects(client.request('node.nobody', '', patience), (error) => error.isNoResponders());
}

async function reconnected(connection) {
  for await (const status of connection.status()) {
    if (status.type === 'reconnect') return;
  }
  assert.fail('the connection has closed');
}

async function movesToAnotherServer() {
  const connections = [client, service];
  while (!connections.every((connection) => connection.info.connect_urls?.length > 1)) await sleep(20);
  const first = client.info.server_id;
  const moves = connections.map(reconnected);
  console.log('stop the server');
  await Promise.all(moves);

  assert.ok(connections.every((connection) => connection.info.server_id !== first));
  // The two can be on different servers, which learn of the subscriptions a little later.
  let answer;
  while (!(answer = await client.request('node.shout', 'again').catch(() => null))) await sleep(20);
  assert.equal(answer.string(), 'again!');
}

await passesHeaders();
await sharesWorkAndDrains();
await answersRequests();
await import('./jetstream.mjs');
await movesToAnotherServer();
await Promise.all([client.close(), service.close()]);
console.log('passed');
