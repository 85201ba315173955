import { allowed } from '../lib/access.js';
import { call, checkItems, get, path, post } from '../lib/api.js';
import { GroupConsumers, clientLink, isStalled } from '../lib/clients.js';
import { holdfast } from '../lib/command.js';
import { DeadLetters } from '../lib/dead-letters.js';
import { deadLetters } from '../lib/dead-letter-view.js';
import { ask } from '../lib/dialog.js';
import { count, counted, duration, forecast, perSecond, seconds, time, words } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { leaseOne } from '../lib/lease.js';
import { explain } from '../lib/page.js';
import { QueuePlots } from '../lib/queue-plots.js';
import { queueSettings } from '../lib/queue-settings.js';
import { brief } from '../lib/record.js';
import { movePlan, positionFields } from '../lib/seek.js';
import { Snapshots } from '../lib/snapshots.js';
import { badge, empty, figure, table } from '../lib/table.js';

const PEEKED = 20;
const TONES = { READY: '', LEASED: 'good', WAITING: 'warn', PARKED: 'bad' };

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [topic, name] = page.names;
  const where = path`/v1/topics/${topic}/queueGroups/${name}`;
  const dead = new DeadLetters(topic, name);
  const plots = new QueuePlots();
  plots.load(topic, name, page.signal).then(() => page.draw(), () => {}); // the other requests report the cause
  const consumers = new GroupConsumers(page, { topic, group: name });
  let state;
  let records = [];
  let phase = '';
  let problem = '';
  let may = {};

  const deadRecords = () => state.partitions.reduce((sum, one) => sum + Number(one.dead), 0);
  const reload = page.every(3, async (signal) => {
    state = await get(where, {}, signal);
    plots.add(state.partitions);
    await (deadRecords() > 0 ? dead.load(signal) : dead.clear()); // the topic with them exists only then
  });
  const peek = page.every(3, async (signal) => {
    const found = [];
    let pageToken = '';
    do { // a page before the last can be short, or empty
      const answer = await get(`${where}:peek`, { phases: phase, pageSize: PEEKED - found.length, pageToken }, signal);
      found.push(...answer.records);
      pageToken = answer.nextPageToken;
    } while (pageToken && found.length < PEEKED);
    records = found;
  });
  const reloadAll = () => { reload(); peek(); };
  const snapshots = new Snapshots(topic, name, () => { reloadAll(); listSnapshots(); });
  const listSnapshots = page.every(10, (signal) => snapshots.load(signal));
  allowed({ alter: ['ALTER', 'GROUP', name], remove: ['DELETE', 'GROUP', name], consume: ['CONSUME', 'GROUP', name] })
    .then((answer) => { may = answer; page.draw(); }, () => {});

  const attempt = (work) => async () => {
    try {
      problem = '';
      await work();
    } catch (failure) {
      problem = explain(failure);
    }
    page.draw();
  };
  const pause = attempt(async () => {
    await call('PATCH', where, { body: { paused: !state.group.config.paused } });
    await reload();
  });
  const decide = (record, decision) => attempt(async () => {
    const { results } = await post(`${where}:decideParked`, { places: [{ partition: record.partition, offset: record.offset }], decision });
    checkItems(results);
    reloadAll();
  });

  const columns = [
    { head: 'Record', cell: (one) => html`<a href="#/record/${topic}/${one.partition}/${one.offset}">${one.partition}@${one.offset}</a>` },
    {
      head: 'State',
      cell: (one) => html`${badge(words(one.phase), TONES[one.phase])} ${one.remaining ? html`<span class="muted">for ${duration(seconds(one.remaining))}</span>` : nothing}
        ${one.heldFor ? html`<span class="muted">${duration(seconds(one.heldFor))} ago</span>` : nothing}`,
    },
    { head: 'Worker', cell: (one) => (one.holder ? clientLink(one.holder.client, one.holder.name) : one.member || '–') },
    { head: 'Failed', number: true, cell: (one) => html`<span title=${one.lastFailure || nothing}>${count(one.failureCount)}</span>` },
    { head: 'Key', cell: (one) => (one.record ? brief(one.record.record, 'key') : '–') },
    { head: 'Value', cell: (one) => (one.record ? html`<span class="sample">${brief(one.record.record, 'value')}</span>` : 'deleted') },
    {
      head: '',
      cell: (one) => (one.phase === 'PARKED' && may.alter ? html`
        <button class="plain" @click=${decide(one, 'RETRY')}>Retry</button>
        <button class="plain" @click=${decide(one, 'ACCEPT')}>Done</button>
        <button class="plain" @click=${decide(one, 'REJECT')}>Dead letter</button>` : nothing),
    },
  ];

  page.show(() => (state === undefined ? html`<h1>${name}</h1><p class="loading">Loading…</p>` : html`
    <p class="path"><a href="#/queues">Queues</a> / <a href="#/topics/${topic}">${topic}</a></p>
    <div class="title"><h1>${state.group.displayName || name}</h1> ${state.group.config.paused ? badge('paused', 'warn') : nothing}
      ${state.group.config.ephemeral ? badge('ephemeral') : nothing}
      ${may.consume ? html`<button @click=${attempt(() => leaseOne(topic, name, reloadAll))}>Take one record</button>` : nothing}
      ${may.alter ? html`
        <button @click=${pause} title=${holdfast(['queue', state.group.config.paused ? 'resume' : 'pause', topic, name])}>${state.group.config.paused ? 'Resume' : 'Pause'}</button>
        <button @click=${() => seek(where, topic, name, reloadAll)}>Move</button>
        <button @click=${() => snapshots.create()}>Snapshot</button>
        <button class="danger" @click=${() => purge(where, topic, name, reloadAll)}>Purge</button>` : nothing}
      ${may.remove ? html`<button class="danger" @click=${() => remove(where, topic, name)}>Delete</button>` : nothing}
    </div>
    ${problem ? html`<p class="notice bad" role="alert">${problem}</p>` : nothing}
    ${figures(state.partitions, consumers.all.some(isStalled))}
    ${plots.view()}
    ${consumers.view()}
    ${workers(state.partitions, consumers.all)}
    ${deadLetters(dead, may.alter, reloadAll)}
    <div class="title"><h2>Records</h2>
      <label><span class="hidden">State</span><select @change=${(event) => { phase = event.target.value; peek(); }}>
        <option value="">all states</option>${Object.keys(TONES).map((one) => html`<option value=${one}>${words(one)}</option>`)}</select></label></div>
    ${records.length === 0 ? empty(phase ? `No record is ${words(phase)}.` : 'All records are settled.')
    : html`${table('Records', columns, records, (one) => `${one.partition}@${one.offset}`)}
      ${records.length === PEEKED ? html`<p class="muted">The first ${PEEKED} are shown.</p>` : nothing}`}
    ${snapshots.view(may.alter)}
    ${queueSettings(state.group, may.alter, reloadAll)}`));
}

function figures(partitions, hasStalled) {
  const sum = (field) => partitions.reduce((total, one) => total + Number(one[field]), 0);
  const most = (field) => Math.max(0, ...partitions.map((one) => seconds(one[field]) ?? 0));
  const isDone = sum('ready') + sum('leased') + sum('waiting') + sum('parked') === 0 && !partitions.some((one) => one.error);
  const drain = forecast(partitions);
  return html`<section class="figures" aria-label="Now">
    ${figure('Ready', count(sum('ready')), partitions.some((one) => one.readyIsUpperBound) ? 'at most' : undefined)}
    ${figure('Leased', count(sum('leased')), 'a worker has them')}
    ${figure('Waiting', count(sum('waiting')), 'for a retry')}
    ${figure('Parked', count(sum('parked')), 'for a decision')}
    ${figure('Dead', count(sum('dead')))}
    ${figure('Oldest', most('oldestAge') > 0 ? duration(most('oldestAge')) : '–')}
    ${figure('Settled', perSecond(sum('settledPerSecond')), isDone ? 'nothing is left' : hasStalled ? 'a consumer is stalled'
      : drain === undefined ? 'no forecast' : drain === 0 ? 'the workers keep up' : `done in ${duration(drain)}`)}
  </section>`;
}

/** The members with leases that the table of consumers does not show. A node holds those of AMQP, STOMP and MQTT under its own name. */
function workers(partitions, consumers) {
  const isShown = (member) => consumers.some((one) => one.held !== undefined && (one.name === member || member.startsWith(`connections@node-${one.client.nodeId}/`)));
  const leases = new Map();
  for (const { member, leases: held } of partitions.flatMap((one) => one.members).filter((one) => !isShown(one.member))) {
    leases.set(member, (leases.get(member) ?? 0) + Number(held));
  }
  return leases.size === 0 ? nothing : html`<h2>Workers</h2>${table('Workers', [
    { head: 'Worker', cell: ([member]) => member },
    { head: 'Leases', number: true, cell: ([, held]) => count(held) },
  ], [...leases], ([member]) => member)}`;
}

function seek(where, topic, name, done) {
  const send = ({ to }, planOnly) => post(`${where}:seek`, { to, planOnly });
  ask({
    title: `Move ${name}`,
    fields: positionFields,
    command: ({ to = 'earliest' }) => holdfast(['queue', 'seek', topic, name], { to }),
    plan: async (values) => {
      const { partitions } = await send(values, true);
      checkItems(partitions);
      return movePlan(partitions.map((one) => ({ name: `${topic}/${one.partition}`, from: one.from, to: one.to })));
    },
    action: 'Move',
    isDangerous: true,
    run: async (values) => {
      checkItems((await send(values, false)).partitions);
      done();
    },
  });
}

function purge(where, topic, name, done) {
  let plan;
  ask({
    title: `Purge ${name}`,
    fields: html`<label>Records <select name="phases"><option value="">all that are not settled</option>
      <option value="WAITING">waiting for a retry</option><option value="PARKED">parked</option></select></label>`,
    command: ({ phases = '' }) => holdfast(['queue', 'purge', topic, name], { state: phases.toLowerCase(), yes: true }),
    plan: async ({ phases }) => {
      ({ plan } = await get(`${where}:planPurge`, { phases }));
      checkItems(plan.partitions);
      const sum = (field) => plan.partitions.reduce((total, one) => total + Number(one[field]), 0);
      const oldest = plan.partitions.map((one) => one.oldest).filter(Boolean).sort()[0];
      return html`<strong>${counted(sum('records'), 'record')}</strong> will never be delivered to ${name}.
        ${sum('leased') > 0 ? `${count(sum('leased'))} of them are with a worker now. ` : nothing}
        ${oldest ? html`The oldest was written ${time(oldest)}.` : nothing} Records that come later are not affected.`;
    },
    action: 'Purge',
    isDangerous: true,
    run: async () => {
      const { partitions } = await post(`${where}:purge`, { plan });
      checkItems(partitions);
      done();
      return html`${counted(partitions.reduce((sum, one) => sum + Number(one.records), 0), 'record')} settled.`;
    },
  });
}

function remove(where, topic, name) {
  ask({
    title: `Delete ${name}`,
    command: () => holdfast(['queue', 'delete', topic, name]),
    plan: async () => 'This deletes the group and its position. The records and the dead letters stay.',
    action: 'Delete',
    isDangerous: true,
    run: async () => {
      await call('DELETE', where);
      location.hash = '#/queues';
    },
  });
}
