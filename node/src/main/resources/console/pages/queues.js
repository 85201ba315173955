import { list } from '../lib/api.js';
import { command } from '../lib/command.js';
import { count, duration, perSecond, seconds, words } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { badge, empty } from '../lib/table.js';

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  let groups;
  let backlogs = new Map();
  const rows = new LongList(page, 'queue groups', (group) => `${group.topic}/${group.name} ${group.displayName}`);

  page.every(5, async (signal) => {
    groups = await list('/v1/queueGroups', 'groups', {}, signal);
  });
  page.every(10, async (signal) => {
    const all = await list('/v1/backlogs', 'backlogs', {}, signal);
    backlogs = new Map(all.filter((one) => one.kind === 'QUEUE').map((one) => [`${one.topic}/${one.group}`, one]));
  });

  const backlog = (group) => backlogs.get(`${group.topic}/${group.name}`);
  const columns = [
    {
      head: 'Queue group',
      cell: (group) => html`<a href="#/queues/${group.topic}/${group.name}"><strong class="text">${group.displayName || group.name}</strong></a> ${group.config.paused ? badge('paused', 'warn') : nothing}`,
    },
    { head: 'Topic', cell: (group) => html`<a href="#/topics/${group.topic}">${group.displayName && !group.entry ? 'its topic' : group.topic}</a>` },
    { head: 'Not settled', number: true, value: (group) => Number(backlog(group)?.records ?? 0), cell: (group) => (backlog(group) ? count(backlog(group).records) : '–') },
    { head: 'Oldest', number: true, value: (group) => seconds(backlog(group)?.oldestAge) ?? 0, cell: (group) => (backlog(group)?.oldestAge ? duration(seconds(backlog(group).oldestAge)) : '–') },
    {
      head: 'Parked',
      number: true,
      value: (group) => Number(backlog(group)?.parked ?? 0),
      cell: (group) => (Number(backlog(group)?.parked ?? 0) > 0 ? badge(count(backlog(group).parked), 'bad') : '–'),
    },
    {
      head: 'Dead letters',
      number: true,
      value: (group) => Number(backlog(group)?.deadLetters ?? 0),
      cell: (group) => (Number(backlog(group)?.deadLetters ?? 0) > 0 ? badge(count(backlog(group).deadLetters), 'warn') : '–'),
    },
    ...[['Written', 'producedPerSecond'], ['Settled', 'finishedPerSecond']].map(([head, field]) => (
      { head, number: true, value: (group) => backlog(group)?.[field] ?? 0, cell: (group) => perSecond(backlog(group)?.[field]) })),
    { head: 'Order', cell: (group) => words(group.config.order) },
  ];

  page.show(() => html`
    <h1>Queues</h1>
    <p class="lead">A queue group gives each record of its topic to one worker, until one accepts it.</p>
    ${groups === undefined ? html`<p class="loading">Loading…</p>`
    : groups.length === 0 ? empty('No queue groups yet.', html`<p>A group begins with its first worker:</p>`, command('holdfast consume orders --queue mail --follow'))
      : rows.view(groups, columns)}`);
}
