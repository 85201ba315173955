import { list } from '../lib/api.js';
import { command } from '../lib/command.js';
import { count, duration, perSecond, seconds } from '../lib/format.js';
import { html } from '../lib/html.js';
import { LongList } from '../lib/long-list.js';
import { badge, empty } from '../lib/table.js';

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  let groups;
  let backlogs = new Map();
  const rows = new LongList(page, 'groups', (group) => group.name);

  page.every(5, async (signal) => {
    groups = await list('/v1/consumerGroups', 'groups', {}, signal);
  });
  page.every(10, async (signal) => {
    const all = await list('/v1/backlogs', 'backlogs', {}, signal);
    backlogs = byGroup(all.filter((one) => one.kind === 'CONSUMER'));
  });

  const behind = (group) => backlogs.get(group.name) ?? { records: 0, seconds: 0 };
  const columns = [
    { head: 'Group', cell: (group) => html`<a href="#/groups/${encodeURIComponent(group.name)}"><strong>${group.name}</strong></a>` },
    { head: 'Members', number: true, value: (group) => group.members, cell: (group) => (group.members === 0 && behind(group).records > 0 ? badge('none', 'warn') : count(group.members)) },
    { head: 'Behind', number: true, hint: 'Records that the group has not finished', value: (group) => behind(group).records, cell: (group) => (backlogs.has(group.name) ? count(behind(group).records) : '–') },
    { head: 'Time behind', number: true, hint: 'Since the first record was written that the group has not finished', value: (group) => behind(group).seconds, cell: (group) => (behind(group).seconds > 0 ? duration(behind(group).seconds) : '–') },
    { head: 'Finished', number: true, value: (group) => behind(group).rate ?? 0, cell: (group) => perSecond(behind(group).rate) },
    { head: 'Reads', cell: (group) => group.topics.join(', ') || html`<span class="muted">no topic now</span>` },
  ];

  page.show(() => html`
    <h1>Consumer groups</h1>
    <p class="lead">The members of a consumer group share the partitions of its topics, and read each in order.</p>
    ${groups === undefined ? html`<p class="loading">Loading…</p>`
    : groups.length === 0 ? empty('No consumer groups yet.', html`<p>A group begins with its first member:</p>`, command('holdfast consume orders --group audit --follow'))
      : rows.view(groups, columns)}`);
}

/** What each group has not finished, in all its topics. */
function byGroup(backlogs) {
  const groups = new Map();
  for (const { group, records, oldestAge, finishedPerSecond } of backlogs) {
    const known = groups.get(group) ?? { records: 0, seconds: 0, rate: 0 };
    const rate = known.rate === undefined || finishedPerSecond === undefined ? undefined : known.rate + finishedPerSecond;
    groups.set(group, { rate, records: known.records + Number(records), seconds: Math.max(known.seconds, seconds(oldestAge) ?? 0) });
  }
  return groups;
}
