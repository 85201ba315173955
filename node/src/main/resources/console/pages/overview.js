import { get, list } from '../lib/api.js';
import { attention } from '../lib/attention.js';
import { STALLED_SECONDS } from '../lib/clients.js';
import { command } from '../lib/command.js';
import { bytes, count, duration, perSecond, percent, time, words } from '../lib/format.js';
import { History } from '../lib/history.js';
import { html, nothing } from '../lib/html.js';
import '../lib/plot.js';
import { badge, bar, empty, figure, table } from '../lib/table.js';

const EVENTS_SHOWN = 8;
const ATTENTION_SHOWN = 10;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const history = new History();
  let cluster;
  let engine;
  let backlogs = [];
  let scheduled = [];
  let stalled = [];
  let events = [];
  let consumerGroups = [];
  let queueGroups = [];
  let topics = [];

  page.every(5, async (signal) => {
    [cluster, engine] = await Promise.all([get('/v1/cluster', {}, signal), get('/v1/cluster/engine', {}, signal), history.load(signal)]);
  });
  page.every(10, async (signal) => {
    backlogs = await list('/v1/backlogs', 'backlogs', {}, signal);
  });
  page.every(10, async (signal) => {
    ({ connections: stalled } = await get('/v1/connections', { stalledFor: `${STALLED_SECONDS}s`, pageSize: ATTENTION_SHOWN }, signal));
  });
  page.every(30, async (signal) => {
    ({ scheduled } = await get('/v1/backlogs', { withScheduled: true, pageSize: 1 }, signal));
  });
  // These can be long in a large cluster.
  page.every(30, async (signal) => {
    [{ events }, consumerGroups, queueGroups, topics] = await Promise.all([get('/v1/cluster/events', {}, signal),
      list('/v1/consumerGroups', 'groups', {}, signal), list('/v1/queueGroups', 'groups', {}, signal), list('/v1/topics', 'topics', {}, signal)]);
  });

  page.show(() => (cluster ? html`
    <h1>Overview</h1>
    ${summary(attention({ cluster, engine, backlogs, scheduled, consumerGroups, queueGroups, topics, stalled, history }))}
    <section class="figures" aria-label="Now">
      ${figure('Records written', perSecond(history.sum('append_records_per_second')))}
      ${figure('Bytes written', `${bytes(history.sum('append_bytes_per_second'))}/s`)}
      ${figure('Bytes read', `${bytes(history.sum('read_bytes_per_second'))}/s`)}
      ${figure('Topics', html`<a href="#/topics">${count(cluster.topics)}</a>`)}
      ${figure('Partitions', count(cluster.partitions))}
    </section>
    ${cluster.topics === 0 ? empty('No topics yet.', html`<p><a href="#/topics">Create one</a>, or run:</p>`,
    command('holdfast topic create orders --partitions 4')) : nothing}
    <section class="plots" aria-label="The last hour">
      ${plot('Records written', history.lines('append_records_per_second'), perSecond)}
      ${plot('Bytes read', history.lines('read_bytes_per_second'), (value) => `${bytes(value)}/s`, true)}
      ${plot('Time to write, slowest 1 %', history.lines('append_latency_p99_seconds', (value) => value || null), duration)}
      ${plot('Processor cores used', history.lines('cpu_cores'), (value) => count(Math.round(value * 100) / 100))}
    </section>
    <h2>Nodes</h2>
    ${nodes(cluster, history)}
    <h2>Latest events</h2>
    ${events.length === 0 ? empty('Nothing has happened yet.') : html`<ol class="events">${events.slice(-EVENTS_SHOWN).reverse()
    .map((event) => html`<li>${time(event.time)}<span>${event.displayText || event.text}</span></li>`)}</ol>
      <p><a href="#/cluster">All events</a></p>`}`
    : html`<h1>Overview</h1><p class="loading">Loading…</p>`));
}

function summary(found) {
  if (found.length === 0) {
    return html`<p class="notice good" role="status">All nodes, partitions and groups are well.</p>`;
  }
  return html`<section aria-label="Needs attention"><ul class="attention">${found.slice(0, ATTENTION_SHOWN).map((one) =>
    html`<li class=${one.isBad ? 'bad' : 'warn'}><strong>${one.text}</strong> ${one.advice}
      ${one.link ? html`<a href=${one.link}>Show</a>` : nothing}</li>`)}</ul>
    ${found.length > ATTENTION_SHOWN ? html`<p>and ${count(found.length - ATTENTION_SHOWN)} more</p>` : nothing}</section>`;
}

const plot = (title, series, unit, isBinary = false) =>
  html`<figure><figcaption>${title}</figcaption><time-plot .unit=${unit} .binary=${isBinary} .series=${series} aria-label="${title}, last hour"></time-plot></figure>`;

function nodes(cluster, history) {
  const last = ({ nodeId }, name) => (history.nodes.get(nodeId)?.isMissing || history.last(nodeId, name) === undefined ? '?' : count(history.last(nodeId, name)));
  const disk = ({ node }) => {
    const free = history.last(node.nodeId, 'disk_free_bytes');
    const all = history.last(node.nodeId, 'disk_bytes');
    return all ? html`${bar(1 - free / all, `${percent(1 - free / all)} of the disk used`)} ${bytes(free)} free` : '–';
  };
  return table('Nodes', [
    { head: 'Node', cell: ({ node }) => html`<strong>${node.nodeId}</strong> <span class="muted">${node.address}</span>` },
    {
      head: 'State',
      cell: (one) => html`${one.reachable ? badge(words(one.state), one.state === 'ACTIVE' ? 'good' : 'warn') : badge('unreachable', 'bad')}
        ${one.notReady ? badge('not ready', 'warn') : nothing}
        ${one.node.nodeId === cluster.metadataLeaderNode ? badge('metadata leader') : nothing}`,
    },
    { head: 'Leads', number: true, hint: 'Partitions that this node leads', cell: ({ node }) => last(node, 'partitions_leading') },
    { head: 'Replicas', number: true, cell: (one) => count(one.replicas) },
    { head: 'Connections', number: true, cell: ({ node }) => html`<a href="#/connections">${last(node, 'connections')}</a>` },
    { head: 'Disk', cell: disk },
  ], cluster.nodes, ({ node }) => node.nodeId);
}
