import { allowed } from '../lib/access.js';
import { checkItems, get, path, post } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { bytes, count, counted, time } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { brief } from '../lib/record.js';
import { empty, table } from '../lib/table.js';

const SHOWN = 200;
const LEAD = html`<p class="lead">Records that were produced for later. The topic appends each when it is due, or a prepared one when it is committed.</p>`;

const DECISIONS = [
  { label: 'Commit', word: 'commit', call: 'commit', effect: 'Readers will get the record.', condition: 'has committed' },
  { label: 'Roll back', word: 'rollback', call: 'rollBack', effect: 'The record will never be in the topic.', condition: 'can no longer commit' },
];

const hint = (topic) => html`<p>To schedule a record, run:</p>${command(`echo "wake up" | ${holdfast(['produce', topic], { delay: '8h' })}`)}`;

/** What a topic appends later. @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [topic] = page.names;
  if (topic === undefined) {
    showTopics(page);
    return;
  }
  let answer;
  let prepared = [];
  let may = {};

  const frame = (content) => html`<p class="path"><a href="#/schedule">Schedule</a></p><h1>${topic}</h1>${LEAD}${content}`;
  const reload = page.every(3, async (signal) => {
    const url = path`/v1/topics/${topic}/scheduled`;
    const timed = await get(url, { pageSize: SHOWN }, signal);
    prepared = Number(timed.totalPrepared) > 0 ? (await get(url, { pageSize: SHOWN, kind: 'PREPARED' }, signal)).records : [];
    answer = timed;
  });
  allowed({ change: ['PUBLISH', 'TOPIC', topic] }).then((found) => { may = found; page.draw(); }, () => {});

  const cancel = (one) => ask({
    title: 'Cancel a scheduled record',
    command: () => holdfast(['schedule', 'cancel', topic, one.scheduleId]),
    plan: async () => html`The record that is due ${time(one.deliverAt)} will never be in the topic. It cannot be undone.`,
    action: 'Cancel the record',
    isDangerous: true,
    run: async () => {
      const { results } = await post(path`/v1/topics/${topic}/scheduled:cancel`, { scheduleIds: [one.scheduleId] });
      checkItems(results);
      reload();
    },
  });
  const decide = (one, { label, word, call, effect, condition }) => ask({
    title: `${label} a prepared record`,
    command: () => holdfast(['schedule', word, topic, one.scheduleId, one.messageId]),
    plan: async () => html`${effect} It cannot be undone. First check that the database of ${one.preparedBy} ${condition} the work of ${one.messageId}.`,
    action: `${label} the record`,
    isDangerous: true,
    run: async () => {
      await post(path`/v1/topics/${topic}/prepared:${call}`, { scheduleId: one.scheduleId, messageId: one.messageId });
      reload();
    },
  });
  const recordColumns = [
    { head: 'Key', cell: (one) => brief(one.record, 'key') },
    { head: 'Value', cell: (one) => html`<span class="sample">${brief(one.record, 'value')}</span>` },
    { head: 'Partition', number: true, cell: (one) => one.partition },
  ];
  const preparedColumns = [
    { head: 'Prepared', cell: (one) => time(one.prepareTime) },
    { head: 'Producer group', cell: (one) => one.preparedBy },
    { head: 'Message id', cell: (one) => one.messageId },
    ...recordColumns,
    { head: '', cell: (one) => (may.change ? DECISIONS.map((how) => html`<button class="plain" @click=${() => decide(one, how)}>${how.label}</button>`) : nothing) },
  ];
  const columns = [
    { head: 'Due', cell: (one) => time(one.deliverAt) },
    ...recordColumns,
    { head: '', cell: (one) => (may.change ? html`<button class="plain" @click=${() => cancel(one)}>Cancel</button>` : nothing) },
  ];

  const shown = () => answer.records.length + prepared.length;

  page.show(() => frame(answer === undefined ? html`<p class="loading">Loading…</p>`
    : shown() === 0 ? empty(`Nothing is scheduled in ${topic}.`, hint(topic))
      : html`<p class="muted">${counted(answer.totalRecords, 'record')}, ${bytes(answer.totalBytes)}${Number(answer.totalRecords) > shown()
        ? `. ${count(shown())} are shown` : ''}.</p>
        ${prepared.length === 0 ? nothing : html`<h2>${counted(answer.totalPrepared, 'prepared record')}</h2>
          <p class="muted">The cluster asks a checker of the producer group until it decides. If a record is old, start or repair that checker.</p>
          ${table('Prepared records', preparedColumns, prepared, (one) => one.scheduleId)}`}
        ${answer.records.length === 0 ? nothing : html`<h2>Due later</h2>${table('Scheduled records', columns, answer.records, (one) => one.scheduleId)}`}`));
}

/** The topics that have scheduled records. */
function showTopics(page) {
  let answer;
  const rows = new LongList(page, 'topics', (one) => one.topic);
  page.every(5, async (signal) => {
    answer = await get('/v1/backlogs', { withScheduled: true, pageSize: 1 }, signal);
  });
  const columns = [
    { head: 'Topic', cell: (one) => html`<a href="#/schedule/${one.topic}"><strong>${one.topic}</strong></a>` },
    { head: 'Records', number: true, value: (one) => Number(one.records), cell: (one) => count(one.records) },
    { head: 'Prepared', number: true, value: (one) => Number(one.prepared), cell: (one) => count(one.prepared) },
    { head: 'Oldest prepared', cell: (one) => (one.oldestPrepareTime ? time(one.oldestPrepareTime) : '–') },
  ];
  const content = () => html`
    ${answer.missingNodes.length > 0 ? html`<p class="notice warn">Topics can be missing: node ${answer.missingNodes.join(', ')} does not answer.</p>` : nothing}
    ${answer.scheduled.length === 0 ? empty('No topic has scheduled records.', hint('orders')) : rows.view(answer.scheduled, columns)}
    ${answer.moreScheduled ? html`<p class="muted">Only the first ${count(answer.scheduled.length)} topics by name are listed.</p>` : nothing}`;
  page.show(() => html`<h1>Schedule</h1>${LEAD}${answer === undefined ? html`<p class="loading">Loading…</p>` : content()}`);
}
