import { allowed } from '../lib/access.js';
import { get, path, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { engineSection } from '../lib/engine.js';
import { bytes, count, counted, percent, time, words } from '../lib/format.js';
import { History } from '../lib/history.js';
import { html, nothing } from '../lib/html.js';
import { badge, bar, empty, table } from '../lib/table.js';

const EVENTS_SHOWN = 100;
const MOVES_SHOWN = 50;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const history = new History();
  let cluster;
  let engine;
  let scrubs = new Map();
  let events = [];
  let may = {};

  const reload = page.every(4, async (signal) => {
    [cluster, engine] = await Promise.all([get('/v1/cluster', {}, signal), get('/v1/cluster/engine', {}, signal), history.load(signal)]);
    const up = cluster.nodes.filter((one) => one.reachable);
    scrubs = new Map(await Promise.all(up.map(async ({ node }) => [node.nodeId, (await get(`/v1/cluster/nodes/${node.nodeId}/scrub`, {}, signal)).status])));
  });
  page.every(5, async (signal) => {
    const { events: newer } = await get('/v1/cluster/events', { after: events.at(-1)?.number }, signal);
    events = [...events, ...newer].slice(-EVENTS_SHOWN);
  });
  allowed({ operate: ['OPERATE', 'CLUSTER'] }).then((answer) => { may = answer; reload(); }, () => {});

  const columns = [
    { head: 'Node', cell: ({ node }) => html`<strong>${node.nodeId}</strong> <span class="muted">${node.address}${node.rack ? `, rack ${node.rack}` : ''}</span>` },
    {
      head: 'State',
      cell: (one) => html`${one.reachable ? badge(words(one.state), one.state === 'ACTIVE' ? 'good' : 'warn') : badge('unreachable', 'bad')}
        ${one.notReady ? badge('not ready', 'warn') : nothing}
        ${one.node.nodeId === cluster.metadataLeaderNode ? badge('metadata leader') : one.votesOnMetadata ? badge('votes') : nothing}`,
    },
    { head: 'Replicas', number: true, cell: (one) => count(one.replicas) },
    { head: 'Moving', number: true, hint: 'Replicas that arrive and leave', cell: (one) => (one.arriving + one.leaving === 0 ? '–' : `+${one.arriving} −${one.leaving}`) },
    { head: 'Disk', cell: ({ node }) => disk(history, node.nodeId) },
    { head: 'Data checked', cell: ({ node }) => scrubState(scrubs.get(node.nodeId)) },
    { head: 'Version', cell: ({ node }) => node.version },
    { head: '', cell: (one) => (may.operate ? actions(one, reload) : nothing) },
  ];

  page.show(() => (cluster === undefined ? html`<h1>Cluster</h1><p class="loading">Loading…</p>` : html`
    <div class="title"><h1>Cluster</h1>
      ${may.operate ? html`<button @click=${() => scrub(cluster.nodes, reload)}>Check all data</button>` : nothing}</div>
    <p class="lead">Feature level ${cluster.featureLevel}. Node ${cluster.header.nodeId}, which shows this page, started ${time(cluster.facts.started)}.</p>
    ${table('Nodes', columns, cluster.nodes, ({ node }) => node.nodeId)}
    ${engineSection(engine, may.operate, reload)}
    <h2>Events</h2>
    ${events.length === 0 ? empty('Nothing has happened yet.')
    : html`<ol class="events">${events.toReversed().map((event) => html`<li>${time(event.time)}<span>${event.displayText || event.text}</span></li>`)}</ol>`}`));
}

function disk(history, node) {
  const free = history.last(node, 'disk_free_bytes');
  const all = history.last(node, 'disk_bytes');
  return all ? html`${bar(1 - free / all, `${percent(1 - free / all)} used`)} ${bytes(all - free)} of ${bytes(all)}` : '–';
}

/** Damage of the journal or of the state tables belongs to no partition. */
function damageText({ partition, reason }) {
  return partition.topic ? `${partition.topic}/${partition.partition}: ${reason}` : reason;
}

function scrubState(state) {
  if (state === undefined) {
    return '–';
  }
  const damage = state.damaged.length > 0
    ? html` ${badge(`${state.damaged.length} damaged`, 'bad')} ${state.damaged.map(damageText).join(', ')}` : nothing;
  const total = Number(state.bytesTotal);
  return html`${state.running ? `${percent(total === 0 ? 0 : Number(state.bytesChecked) / total)} of ${bytes(total)}`
    : state.finished ? time(state.finished) : 'not yet'}${damage}`;
}

const actions = ({ node, state }, done) => (state === 'ACTIVE' ? html`
    <button class="plain" @click=${() => setState(node.nodeId, 'DRAINING', done)}>Drain</button>
    <button class="plain" @click=${() => setState(node.nodeId, 'REMOVING', done)}>Remove</button>`
  : html`<button class="plain" @click=${() => setState(node.nodeId, 'ACTIVE', done)}>Use again</button>`);

function setState(node, state, done) {
  const [verb, title, action, effect] = {
    DRAINING: ['drain', `Drain node ${node}`, 'Drain', 'The node stays in the cluster and gets no new replicas until it is used again.'],
    REMOVING: ['remove', `Remove node ${node}`, 'Remove for good', 'When its replicas have moved, the node leaves the cluster. It cannot come back with its data.'],
    ACTIVE: ['uncordon', `Use node ${node} again`, 'Use again', 'The cluster moves replicas to the node again.'],
  }[state];
  const send = (planOnly) => post(path`/v1/cluster/nodes/${node}:setState`, { state, planOnly });
  ask({
    title,
    command: () => holdfast(['node', verb, node]),
    plan: async () => {
      const { moves, stuck, waitingForRoom } = await send(true);
      return html`<p>${effect}</p>
        <p>${moves.length === 0 ? 'No replica has to move now.' : html`<strong>${counted(moves.length, 'partition')}</strong> will move.`}</p>
        ${stuck.length > 0 ? html`<p class="notice warn">${counted(stuck.length, 'partition')} cannot move, because no other node can take them,
          such as ${stuck[0].topic}/${stuck[0].partition}. Start another node first${waitingForRoom.length > 0 ? ', or free disk space on the others' : ''}.</p>` : nothing}
        ${moves.length > 0 ? table('Moves', [
    { head: 'Partition', cell: (move) => `${move.partition.topic}/${move.partition.partition}` },
    { head: 'From nodes', cell: (move) => move.fromNodes.join(', ') },
    { head: 'To nodes', cell: (move) => move.toNodes.join(', ') },
  ], moves.slice(0, MOVES_SHOWN), (move) => `${move.partition.topic}/${move.partition.partition}`) : nothing}`;
    },
    action,
    isDangerous: state !== 'ACTIVE',
    run: async () => {
      await send(false);
      done();
    },
  });
}

function scrub(nodes, done) {
  const up = nodes.filter((one) => one.reachable);
  ask({
    title: 'Check all data',
    command: () => holdfast(['scrub']),
    plan: async () => html`${counted(up.length, 'node')} will read all data now and compare it with the checksums, without a limit of speed.
      Reads and writes can be slower meanwhile. The cluster replaces damaged data by a copy.`,
    action: 'Check',
    run: async () => {
      await Promise.all(up.map(({ node }) => post(`/v1/cluster/nodes/${node.nodeId}/scrub:start`)));
      done();
    },
  });
}
