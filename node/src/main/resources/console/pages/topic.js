import { allowed } from '../lib/access.js';
import { call, get, list, path, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { bytes, count, counted, duration, minus, perSecond, seconds, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { isReadOnly, mirrorNote } from '../lib/mirrors.js';
import { PartitionStates } from '../lib/partitions.js';
import { produce } from '../lib/produce.js';
import { badge, bar, empty, figure, table } from '../lib/table.js';
import { tierSection } from '../lib/tier.js';
import { changedSettings, deadLetterNote, hasRanges, produceHint, retention, settingsFields, settingsOptions } from '../lib/topic-settings.js';

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [name] = page.names;
  const states = new PartitionStates();
  let topic;
  let leaders = new Map();
  let groups = [];
  let may = {};

  const reload = page.every(10, async (signal) => {
    ({ topic } = await get(path`/v1/topics/${name}`, {}, signal));
    const [{ routes }, backlogs] = await Promise.all([
      get('/v1/routes', { topics: name }, signal), list('/v1/backlogs', 'backlogs', { topic: name }, signal)]);
    leaders = new Map(routes.map((one) => [one.partition.partition, one.leaderNode]));
    groups = backlogs;
  });
  const measure = page.every(3, (signal) => states.load([name], signal));
  allowed({ publish: ['PUBLISH', 'TOPIC', name], alter: ['ALTER', 'TOPIC', name], remove: ['DELETE', 'TOPIC', name] })
    .then((answer) => { may = answer; page.draw(); }, () => {});

  const partitions = new LongList(page, 'partitions', (state) => `${name}/${state.partition}`);
  const columns = [
    { head: 'Partition', cell: (state) => html`<a href="#/topics/${name}/records/${state.partition}">${name}/${state.partition}</a>` },
    { head: 'Leader', cell: (state) => (leaders.get(state.partition) ? `Node ${leaders.get(state.partition)}` : badge('none', 'warn')) },
    { head: 'Replicas', cell: (state) => state.replicas.map((one) => replica(one, state)) },
    { head: 'First offset', number: true, hint: 'Of the records that are stored', cell: (state) => count(state.start) },
    { head: 'Next offset', number: true, hint: 'Of the next record that is written', value: (state) => Number(state.end), cell: (state) => html`${count(state.end)} ${stable(state)}` },
    { head: 'Written', number: true, hint: 'Records written per second', value: (state) => state.rate ?? 0, cell: (state) => perSecond(state.rate) },
    { head: 'Size', number: true, value: (state) => state.bytes, cell: (state) => size(state, topic.config) },
    {
      head: '',
      cell: (state) => (may.remove && minus(state.end, state.start) > 0
        ? html`<button class="plain" aria-label="Trim partition ${state.partition}" @click=${() => trim(name, state, measure)}>Trim</button>` : nothing),
    },
  ];

  page.show(() => (topic === undefined ? html`<h1>${name}</h1><p class="loading">Loading…</p>` : html`
    <p class="path"><a href="#/topics">Topics</a></p>
    <div class="title"><h1>${topic.displayName || name}</h1>
      <a class="button" href="#/topics/${name}/records">Records</a>
      ${may.publish && !isReadOnly(topic) ? html`<button @click=${() => produce(name, measure)}>Produce</button>` : nothing}
      ${may.alter ? html`<button @click=${() => change(topic, reload)}>Change</button>` : nothing}
      ${may.remove ? html`<button class="danger" @click=${() => remove(topic, states.total(name))}>Delete</button>` : nothing}
    </div>
    ${deadLetterNote(topic)}
    ${topic.config.ephemeral ? html`<p class="muted">This topic is ephemeral: it is deleted with its last queue group.</p>` : nothing}
    ${mirrorNote(topic)}
    ${figures(topic, states.total(name))}
    ${states.total(name)?.records === 0 && minus(states.of(name)[0].end, 0) === 0 ? empty('No records yet.', produceHint(name)) : nothing}
    <h2>Partitions</h2>
    ${partitions.view(states.of(name), columns)}
    ${tierSection(states.of(name))}
    <h2>Groups</h2>
    ${groups.length === 0 ? empty('No group reads this topic.') : table('Groups', groupColumns, groups, (one) => `${one.kind} ${one.group}`)}`));
}

const figures = (topic, total) => html`<section class="figures" aria-label="Now">
  ${figure('Records', total ? count(total.records) : '–', total?.isUpperBound ? 'at most' : undefined)}
  ${figure('Written', total ? perSecond(total.rate) : '–')}
  ${figure('Size', total ? bytes(total.bytes) : '–', 'on one replica')}
  ${figure('Keeps', retention(topic.config))}
  ${topic.config.subjects?.length > 0 ? figure('Subjects', liveLink(topic.config.subjects[0]), topic.config.subjects.slice(1).map(liveLink)) : nothing}
  ${topic.config.dedupWindow ? figure('Ignores repeated ids', `within ${duration(seconds(topic.config.dedupWindow))}`) : nothing}
</section>`;

const liveLink = (filter) => html`<a href="#/live/${encodeURIComponent(filter)}" title="Show these messages as they arrive">${filter}</a> `;

/** One node: filled if it leads, and how far it is behind. */
function replica({ node, role, end, damage }, state) {
  const behind = minus(state.end, end);
  const [tone, text] = damage ? ['bad', damage] : {
    LEADER: ['good', 'leads'],
    HIBERNATED: ['', 'hibernated, because nothing is written'],
    JOINING: ['warn', 'is being copied'],
  }[role] ?? ['', behind > 0 ? `follows, ${counted(behind, 'record')} behind` : 'follows'];
  return html`<span class="badge ${tone}" title="Node ${node} ${text}">${node}</span> `;
}

function size(state, config) {
  const limit = Number(config.retainBytes);
  return html`${limit > 0 ? bar(Math.min(1, state.bytes / limit), `${bytes(state.bytes)} of ${bytes(limit)}`) : nothing} ${bytes(state.bytes)}`;
}

const groupColumns = [
  {
    head: 'Group',
    cell: (one) => html`<a href=${one.kind === 'QUEUE' ? `#/queues/${one.topic}/${one.group}` : `#/groups/${encodeURIComponent(one.group)}`}>${one.displayName || one.group}</a>
      ${badge(one.kind === 'QUEUE' ? 'queue' : 'consumers')}`,
  },
  { head: 'Not finished', number: true, cell: (one) => counted(one.records, 'record') },
  { head: 'Oldest', cell: (one) => (one.oldestAge ? duration(seconds(one.oldestAge)) : '–') },
  { head: 'Dead letters', number: true, cell: (one) => (one.kind === 'QUEUE' ? count(one.deadLetters) : '–') },
];

function change(topic, done) {
  const changed = (values) => {
    const config = changedSettings(values, topic.config);
    if (Number(values.partitions) !== topic.config.partitions) {
      config.partitions = Number(values.partitions);
    }
    return config;
  };
  ask({
    title: `Change ${topic.name}`,
    fields: html`
      <label>Partitions <input name="partitions" type="number" required min=${topic.config.partitions} max="10000" .value=${String(topic.config.partitions)}></label>
      ${hasRanges(topic.config) ? nothing : html`<label class="check"><input type="checkbox" name="moveKeys">
        Accept that new partitions move most keys, which then lose their order</label>`}
      ${settingsFields(topic.config)}`,
    command: (values) => holdfast(['topic', 'update', topic.name], values.partitions === undefined ? {} : {
      partitions: changed(values).partitions,
      'move-keys': Boolean(values.moveKeys),
      ...settingsOptions(changed(values)),
    }),
    action: 'Change',
    run: async (values) => {
      const query = { expectedVersion: topic.version, ...(values.moveKeys && { moveKeys: true }) };
      await call('PATCH', path`/v1/topics/${topic.name}`, { query, body: changed(values) });
      done();
    },
  });
}

function remove(topic, total) {
  ask({
    title: `Delete ${topic.name}`,
    command: () => holdfast(['topic', 'delete', topic.name]),
    plan: async () => html`This deletes ${counted(topic.config.partitions, 'partition')} with
      <strong>${total ? counted(total.records, 'record') : 'all records'}</strong>, and the position of all groups in them. It cannot be undone.`,
    action: 'Delete for good',
    isDangerous: true,
    name: topic.name,
    run: async () => {
      await call('DELETE', path`/v1/topics/${topic.name}`, { query: { topicId: topic.topicId } });
      location.hash = '#/topics';
    },
  });
}

/** Names the open transaction that holds the readers of a partition back. */
function stable({ stableOffset, oldestTransaction }) {
  if (stableOffset === undefined) {
    return nothing;
  }
  const label = badge(`readers wait at ${count(stableOffset)}`);
  return oldestTransaction ? html`<a href="#/transactions/${encodeURIComponent(oldestTransaction)}">${label}</a>` : label;
}

function trim(name, state, done) {
  const end = state.stableOffset ?? state.end;
  ask({
    title: `Trim ${name}/${state.partition}`,
    fields: html`<label>First offset to keep <input name="offset" type="number" min=${state.start} max=${end} required .value=${end}></label>`,
    command: ({ offset = end }) => holdfast(['topic', 'trim', name, state.partition, offset]),
    plan: async ({ offset }) => {
      const { records: [next] } = await get(path`/v1/topics/${name}/partitions/${state.partition}/records`, { 'start.offset': offset, recordsMax: 1 });
      const { offsets: [before] } = await post('/v1/offsets:lookup', { partitions: [{ topic: name, partition: state.partition }], at: { offset }, countRecords: true });
      return html`This deletes <strong>${counted(before.recordsBefore ?? minus(offset, state.start), 'record')}</strong>${next
        ? html`, all before the one of ${time(next.appendTime)}` : ', all that there are'}. It cannot be undone.`;
    },
    action: 'Delete these records',
    isDangerous: true,
    run: async ({ offset }) => {
      await post(path`/v1/topics/${name}/partitions/${state.partition}:trim`, { beforeOffset: offset });
      done();
    },
  });
}
