// A cluster with TLS and users. GRPC_DEFAULT_SSL_ROOTS_FILE_PATH names its authority. The user of PUBLISHER_KEY may only publish to the
// topic orders of the project shop, 10,000 bytes per second. The user of SUBSCRIBER_KEY may only consume its subscription billing.
import assert from 'node:assert/strict';
import { OAuth2Client } from 'google-auth-library';
import { PERMISSION_DENIED, UNAUTHENTICATED, publish, until } from './project.mjs';

// gRPC sends the host as the server name of TLS, and Node.js refuses an IP address there.
const TLS = { emulatorMode: false, 'grpc.ssl_target_name_override': 'localhost' };
const connect = (project, login) => project.connect({ projectId: 'shop', ...TLS, authClient: new OAuth2Client(login) });
const publisher = (project) => connect(project, { apiKey: process.env.PUBLISHER_KEY });
const subscriber = (project) => connect(project, { credentials: { access_token: process.env.SUBSCRIBER_KEY } });

export async function shouldDeliverAtThePermittedRate(project) {
  const topic = publisher(project).topic('orders');
  const received = project.listen(subscriber(project).subscription('billing'));
  const ids = await publish(topic, ['first']);
  const began = Date.now();

  ids.push(...(await publish(topic, ['x'.repeat(30_000)])), ...(await publish(topic, ['delayed'])));

  assert.ok(Date.now() - began > 1600);
  await until(() => ids.every((id) => received.some((message) => message.id === id)));
}

export async function shouldRefuseWhatIsNotPermitted(project) {
  await assert.rejects(publish(subscriber(project).topic('orders'), ['a']), PERMISSION_DENIED);
  await assert.rejects(project.streamFailure(publisher(project).subscription('billing')), PERMISSION_DENIED);
  await assert.rejects(publisher(project).createTopic('other'), PERMISSION_DENIED);
  await assert.rejects(publish(connect(project, { apiKey: 'wrong' }).topic('orders'), ['a']), UNAUTHENTICATED);
}
