import { checkItems, path, post } from './api.js';
import { holdfast } from './command.js';
import { ask } from './dialog.js';
import { duration, seconds } from './format.js';
import { html } from './html.js';
import { details } from './record.js';

/** Leases the next record of a queue group, and lets a person decide what becomes of it. */
export async function leaseOne(topic, group, done) {
  const where = path`/v1/topics/${topic}/queueGroups/${group}`;
  const { deliveries: [delivery] } = await post(`${where}:poll`, { member: 'console', recordsMax: 1 });
  done();
  if (delivery === undefined) {
    throw new Error('No record is ready.');
  }
  const settle = async (outcome, reason) => {
    const { results } = await post(`${where}:settle`, { settlements: [{ leaseToken: delivery.leaseToken, outcome, reason }] });
    checkItems(results);
    done();
  };
  const lease = delivery.leaseToken.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', ''); // Base64 for URLs
  ask({
    title: `${topic}/${delivery.record.partition}@${delivery.record.offset}`,
    fields: html`
      <p>Nobody else gets this record for ${duration(seconds(delivery.lease))}. Then it is delivered again.</p>
      ${details(delivery.record, 'json')}
      <label>What becomes of it <select name="outcome">
        <option value="RELEASE">Give it back, as if nothing had happened</option>
        <option value="ACCEPT">Accept it: it is done</option>
        <option value="RETRY">Retry it: it has failed</option>
        <option value="REJECT">Reject it: it is a dead letter</option></select></label>
      <label>Reason, if it has failed <input name="reason" maxlength="200" autocomplete="off"></label>`,
    command: ({ outcome = 'RELEASE', reason }) => (outcome === 'ACCEPT'
      ? holdfast(['queue', 'ack', topic, group, lease])
      : holdfast(['queue', 'nack', topic, group, lease], { release: outcome === 'RELEASE', reject: outcome === 'REJECT', reason })),
    action: 'Settle',
    run: ({ outcome, reason }) => settle(outcome, reason),
    cancelled: () => settle('RELEASE').catch(() => {}), // else it counts as a failure when the lease has run out
  });
}
