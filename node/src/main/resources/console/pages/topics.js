import { list, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { bytes, count, perSecond } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { isReadOnly } from '../lib/mirrors.js';
import { PartitionStates } from '../lib/partitions.js';
import { badge, empty } from '../lib/table.js';
import { changedSettings, retention, settingsFields, settingsOptions } from '../lib/topic-settings.js';

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const states = new PartitionStates();
  let topics;
  let isMeasured = true;
  const rows = new LongList(page, 'topics', (topic) => `${topic.name} ${topic.displayName}`, () => measure());

  const reload = page.every(10, async (signal) => {
    topics = await list('/v1/topics', 'topics', {}, signal);
    page.draw();
    await measure();
  });
  const measure = page.every(3, async (signal) => {
    const names = rows.shown(topics ?? [], columns).map((topic) => topic.name); // offsets and sizes only of what is shown
    if (names.length > 0 && isMeasured) {
      try {
        await states.load(names, signal);
      } catch (failure) {
        isMeasured = failure.status !== 403; // the names are still of use
        if (isMeasured) {
          throw failure;
        }
      }
    }
  });

  const total = (topic, name, text) => {
    const sum = states.total(topic.name);
    return sum ? text(sum[name]) : '–';
  };
  const columns = [
    { head: 'Topic', cell: (topic) => html`<a href="#/topics/${topic.name}"><strong>${topic.displayName || topic.name}</strong></a> ${topic.deadLetters ? badge('dead letters') : nothing} ${isReadOnly(topic) ? badge('mirror') : nothing}` },
    { head: 'Records', number: true, cell: (topic) => `${states.total(topic.name)?.isUpperBound ? '≤ ' : ''}${total(topic, 'records', count)}` },
    { head: 'Written', number: true, hint: 'Records written per second', cell: (topic) => total(topic, 'rate', perSecond) },
    { head: 'Size', number: true, hint: 'On the disk of one replica', cell: (topic) => total(topic, 'bytes', bytes) },
    { head: 'Partitions', number: true, value: (topic) => topic.config.partitions, cell: (topic) => count(topic.config.partitions) },
    { head: 'Replicas', number: true, cell: (topic) => topic.config.replicas },
    { head: 'Keeps', cell: (topic) => retention(topic.config) },
  ];

  page.show(() => html`
    <div class="title"><h1>Topics</h1><button class="primary" @click=${() => create(reload)}>Create a topic</button></div>
    ${topics === undefined ? html`<p class="loading">Loading…</p>`
    : topics.length === 0 ? empty('No topics yet.', html`<p>Create the first one here. Every write goes to the disks of a majority of its replicas.</p>`)
      : rows.view(topics, columns)}`);
}

function create(done) {
  ask({
    title: 'Create a topic',
    fields: html`
      <label>Name <input name="name" required pattern="[a-zA-Z0-9._\\-]{1,249}" title="Letters, digits, and . _ -" autocomplete="off" autofocus></label>
      <label>Partitions <input name="partitions" type="number" min="1" max="10000" value="1"></label>
      <details><summary>What it keeps</summary>${settingsFields()}</details>`,
    command: (values) => holdfast(['topic', 'create', values.name || 'NAME'], {
      partitions: values.partitions > 1 ? values.partitions : undefined,
      ...settingsOptions(changedSettings(values)),
    }),
    action: 'Create',
    run: async (values) => {
      await post('/v1/topics', { name: values.name, config: { partitions: Number(values.partitions || 1), ...changedSettings(values) } });
      done();
      location.hash = `#/topics/${values.name}`;
    },
  });
}
