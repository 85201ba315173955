import { describeGroup, get, list, path } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { counted, minus, time, words } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { details } from '../lib/record.js';
import { badge, empty } from '../lib/table.js';

const TONES = { SETTLED: 'good', LEASED: 'good', WAITING: 'warn', PARKED: 'bad', DEAD: 'bad' };

/** One record: what it has, and where it stands in each queue group. @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [topic, partition, offset] = page.names;
  const where = path`/v1/topics/${topic}/partitions/${partition}/records`;
  let stored;
  let answers;
  let positions = [];
  let form = 'json';

  page.every(5, async (signal) => {
    const groups = await list(path`/v1/topics/${topic}/queueGroups`, 'groups', {}, signal);
    answers = await Promise.all(groups.map(async (group) =>
      ({ group: group.name, ...await get(`${where}/${encodeURIComponent(offset)}:explain`, { group: group.name }, signal) })));
    const backlogs = await list('/v1/backlogs', 'backlogs', { topic }, signal);
    const readers = backlogs.filter((one) => one.kind === 'CONSUMER');
    positions = await Promise.all(readers.map(async ({ group }) => {
      const { partitions } = await describeGroup(group, signal);
      return { group, ...partitions.find((one) => one.partition.topic === topic && one.partition.partition === Number(partition)) };
    }));
  });
  page.every(60, async (signal) => {
    const { records } = await get(where, { 'start.offset': offset, recordsMax: 1 }, signal);
    stored = records.find((one) => one.offset === offset) ?? null;
  });

  const neighbor = (label, step) => (/^\d+$/.test(offset) && BigInt(offset) + step >= 0n
    ? html`<a class="button" href="#/record/${topic}/${partition}/${BigInt(offset) + step}">${label}</a>` : nothing);
  const go = (event) => {
    event.preventDefault();
    const wanted = new FormData(event.currentTarget);
    location.hash = `#/record/${topic}/${wanted.get('partition')}/${wanted.get('offset')}`;
  };

  page.show(() => html`
    <p class="path"><a href="#/topics">Topics</a> / <a href="#/topics/${topic}">${topic}</a> / <a href="#/topics/${topic}/records">Records</a></p>
    <div class="title"><h1>${topic}/${partition}@${offset}</h1>
      ${neighbor('Previous', -1n)} ${neighbor('Next', 1n)}</div>
    ${stored ? html`<p class="lead">Written ${time(stored.appendTime)}</p>
      <label class="inline">Show as <select @change=${(event) => { form = event.target.value; page.draw(); }}>
        <option value="json">JSON</option><option value="text">text</option><option value="hex">bytes</option></select></label>
      ${details(stored, form)}` : stored === null ? empty('The log does not have this record.', html`<p>It was deleted, compacted or aborted, or it is not written or committed yet.</p>`) : nothing}
    <h2>In queue groups</h2>
    ${answers === undefined ? html`<p class="loading">Loading…</p>`
    : answers.length === 0 ? empty('The topic has no queue group.') : answers.map((answer) => html`
      <section class="explanation">
        <h3><a href="#/queues/${topic}/${answer.group}">${answer.group}</a> ${badge(words(answer.phase), TONES[answer.phase])}
          ${answer.transactionalId ? badge(`held back by transaction ${answer.transactionalId}`, 'warn') : nothing}</h3>
        ${answer.explanation.map((line) => html`<p>${line}</p>`)}
      </section>`)}
    <h2>In consumer groups</h2>
    ${positions.length === 0 ? empty('No consumer group reads the topic.') : positions.map((one) => position(one, offset))}
    ${command(holdfast(['explain', `${topic}/${partition}@${offset}`]))}
    <form class="controls" @submit=${go}>
      <label>Partition <input type="number" name="partition" min="0" required .value=${partition}></label>
      <label>Offset <input type="number" name="offset" min="0" required .value=${offset}></label>
      <button>Show this record</button>
    </form>`);
}

/** Where a consumer group stands, relative to a record. */
function position({ group, committed, memberId }, offset) {
  const left = minus(offset, committed ?? 0);
  const isDone = committed !== undefined && left < 0;
  return html`<section class="explanation">
    <h3><a href="#/groups/${encodeURIComponent(group)}">${group}</a> ${isDone ? badge('finished', 'good') : badge('not finished')}</h3>
    <p>${isDone ? 'The group has processed the record.' : html`${left > 0 ? `The group processes ${counted(left, 'record')} of the partition before it.` : 'It is the next record of the partition.'}
      ${memberId ? `The partition belongs to ${memberId}.` : 'The partition has no member now.'}`}</p>
  </section>`;
}
