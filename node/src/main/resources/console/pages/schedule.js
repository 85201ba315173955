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
const LEAD = html`<p class="lead">Records that were produced for later. The topic appends each when it is due.</p>`;

const hint = (topic) => html`<p>To schedule a record, run:</p>${command(`echo "wake up" | ${holdfast(['produce', topic], { delay: '8h' })}`)}`;

/** What a topic appends later. @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [topic] = page.names;
  if (topic === undefined) {
    showTopics(page);
    return;
  }
  let answer;
  let may = {};

  const frame = (content) => html`<p class="path"><a href="#/schedule">Schedule</a></p><h1>${topic}</h1>${LEAD}${content}`;
  const reload = page.every(3, async (signal) => {
    answer = await get(path`/v1/topics/${topic}/scheduled`, { pageSize: SHOWN }, signal);
  });
  allowed({ cancel: ['PUBLISH', 'TOPIC', topic] }).then((found) => { may = found; page.draw(); }, () => {});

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
  const columns = [
    { head: 'Due', cell: (one) => time(one.deliverAt) },
    { head: 'Key', cell: (one) => brief(one.record, 'key') },
    { head: 'Value', cell: (one) => html`<span class="sample">${brief(one.record, 'value')}</span>` },
    { head: 'Partition', number: true, cell: (one) => one.partition },
    { head: '', cell: (one) => (may.cancel ? html`<button class="plain" @click=${() => cancel(one)}>Cancel</button>` : nothing) },
  ];

  page.show(() => frame(answer === undefined ? html`<p class="loading">Loading…</p>`
    : answer.records.length === 0 ? empty(`Nothing is scheduled in ${topic}.`, hint(topic))
      : html`<p class="muted">${counted(answer.totalRecords, 'record')}, ${bytes(answer.totalBytes)}${Number(answer.totalRecords) > answer.records.length
        ? `. The next ${count(answer.records.length)} are shown` : ''}.</p>
        ${table('Scheduled records', columns, answer.records, (one) => one.scheduleId)}`));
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
  ];
  const content = () => html`
    ${answer.missingNodes.length > 0 ? html`<p class="notice warn">Topics can be missing: node ${answer.missingNodes.join(', ')} does not answer.</p>` : nothing}
    ${answer.scheduled.length === 0 ? empty('No topic has scheduled records.', hint('orders')) : rows.view(answer.scheduled, columns)}
    ${answer.moreScheduled ? html`<p class="muted">Only the first ${count(answer.scheduled.length)} topics by name are listed.</p>` : nothing}`;
  page.show(() => html`<h1>Schedule</h1>${LEAD}${answer === undefined ? html`<p class="loading">Loading…</p>` : content()}`);
}
