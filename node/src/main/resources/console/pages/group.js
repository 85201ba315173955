import { allowed } from '../lib/access.js';
import { describeGroup, post } from '../lib/api.js';
import { GroupConsumers, clientLink } from '../lib/clients.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { count, counted, duration, forecast, perSecond, seconds } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { movePlan, positionFields } from '../lib/seek.js';
import { badge, empty, figure, table } from '../lib/table.js';

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [name] = page.names;
  const consumers = new GroupConsumers(page, { kind: 'MEMBER', group: name });
  const connection = ({ memberId }) => {
    const found = consumers.all.findLast((one) => one.name === memberId);
    return found ? clientLink(found.client) : 'unknown';
  };
  let state;
  let may = {};

  const reload = page.every(3, async (signal) => {
    state = await describeGroup(name, signal);
  });
  allowed({ alter: ['ALTER', 'GROUP', name], remove: ['DELETE', 'GROUP', name] })
    .then((answer) => { may = answer; page.draw(); }, () => {});

  page.show(() => (state === undefined ? html`<h1>${name}</h1><p class="loading">Loading…</p>` : html`
    <p class="path"><a href="#/groups">Consumer groups</a></p>
    <div class="title"><h1>${name}</h1>
      ${may.alter && state.partitions.length > 0 ? html`<button @click=${() => seek(name, state.partitions, reload)}>Move</button>` : nothing}
      ${may.remove ? html`<button class="danger" ?disabled=${state.members.length > 0}
        title=${state.members.length > 0 ? 'Stop its members first' : nothing} @click=${() => remove(name)}>Delete</button>` : nothing}
    </div>
    ${figures(state.partitions)}
    <h2>Partitions</h2>
    ${state.partitions.length === 0 ? empty('The group has read no partition yet.')
    : table('Partitions', partitionColumns, state.partitions, (one) => `${one.partition.topic}/${one.partition.partition}`)}
    <h2>Members</h2>
    ${state.members.length === 0 ? empty('No members.', html`<p>The group keeps its position until its consumers are back.</p>`)
    : table('Members', [...memberColumns, { head: 'Connection', cell: connection }], state.members, (one) => `${one.memberId} ${one.address}`)}`));
}

function figures(partitions) {
  const sum = (field) => partitions.reduce((total, one) => total + Number(one[field]), 0);
  const slowest = Math.max(0, ...partitions.map((one) => seconds(one.lagTime) ?? 0));
  const drain = forecast(partitions);
  return html`<section class="figures" aria-label="Now">
    ${figure('Behind', counted(sum('lag'), 'record'), partitions.some((one) => one.error) ? 'or more: a partition does not answer' : undefined)}
    ${figure('Time behind', slowest > 0 ? duration(slowest) : '–')}
    ${figure('Done in', drain === undefined ? '–' : drain === 0 ? 'now' : duration(drain), drain === undefined ? 'no forecast' : 'at the rates of the last minute')}
    ${figure('Written', perSecond(sum('producedPerSecond')))}
    ${figure('Finished', perSecond(sum('consumedPerSecond')))}
  </section>`;
}

const partitionColumns = [
  { head: 'Partition', cell: ({ partition: { topic, partition } }) => html`<a href="#/topics/${topic}">${topic}</a>/${partition}` },
  { head: 'Committed', number: true, cell: (one) => (one.committed === undefined ? '–' : count(one.committed)) },
  { head: 'Next offset', number: true, cell: (one) => count(one.end) },
  { head: 'Behind', number: true, cell: (one) => (one.error ? badge('unknown', 'warn') : count(one.lag)) },
  { head: 'Time behind', number: true, cell: (one) => (one.lagTime ? duration(seconds(one.lagTime)) : '–') },
  {
    head: 'Member',
    cell: (one) => html`${one.memberId || html`<span class="muted">none</span>`}${one.nextMemberId ? html` → ${one.nextMemberId}` : nothing}
      ${one.error ? html`<span class="muted">${one.error.message}</span>` : nothing}`,
  },
];

const memberColumns = [
  { head: 'Member', cell: (one) => html`${one.memberId} ${one.away ? badge('away', 'warn') : nothing}${one.broadcast ? badge('broadcast') : nothing}` },
  { head: 'Instance', cell: (one) => one.instanceId || '–' },
  { head: 'Rack', cell: (one) => one.rack || '–' },
  { head: 'Partitions', number: true, cell: (one) => count(one.owned) },
  { head: 'Subscribes to', cell: (one) => one.topics.map((topic) => withFilter(topic, one.filters?.[topic])).join(', ') },
];

function withFilter(topic, filter) {
  return typeof filter === 'string' && filter !== '*' ? `${topic} (${filter})` : topic;
}

function seek(name, partitions, done) {
  const topics = [...new Set(partitions.map((one) => one.partition.topic))];
  const send = ({ topic, to }, planOnly) =>
    post('/v1/consumerGroups:seek', { name, targets: [{ topic, to }], planOnly });
  ask({
    title: `Move ${name}`,
    fields: html`
      <label>Topic <select name="topic">${topics.map((topic) => html`<option>${topic}</option>`)}</select></label>
      ${positionFields}`,
    command: ({ topic = topics[0], to = 'earliest' }) => holdfast(['group', 'seek', name], { topic, to }),
    plan: async (values) => movePlan((await send(values, true)).partitions.map((one) =>
      ({ name: `${one.partition.topic}/${one.partition.partition}`, from: one.from, to: one.to }))),
    action: 'Move',
    isDangerous: true,
    run: async (values) => {
      await send(values, false);
      done();
    },
  });
}

function remove(name) {
  ask({
    title: `Delete ${name}`,
    command: () => holdfast(['group', 'delete', name]),
    plan: async () => 'This deletes the group and its offsets. The records stay. A new group with this name starts again.',
    action: 'Delete',
    isDangerous: true,
    run: async () => {
      await post('/v1/consumerGroups:delete', { name });
      location.hash = '#/groups';
    },
  });
}
