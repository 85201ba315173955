import { STALLED_SECONDS, clientName, protocolName } from './clients.js';
import { engineAttention } from './engine.js';
import { bytes, count, counted, duration, percent, seconds } from './format.js';
import { isReadOnly, mirrorAttention } from './mirrors.js';

const DISK_USED_MAX = 0.85;
const NAMES_MAX = 3;
const PREPARED_SECONDS_MAX = 300;

/**
 * What an operator should look at, worst first.
 *
 * @param {object} what as the API describes it
 * @param {object} what.cluster
 * @param {import('./engine.js').Status} what.engine
 * @param {object[]} what.backlogs of all groups
 * @param {object[]} what.scheduled the topics with scheduled or prepared records
 * @param {object[]} what.consumerGroups
 * @param {object[]} what.queueGroups
 * @param {object[]} what.topics
 * @param {object[]} what.stalled connections
 * @param {import('./history.js').History} what.history
 * @returns {{isBad: boolean, text: string, advice: string, link?: string}[]}
 */
export function attention({ cluster, engine, backlogs, scheduled, consumerGroups, queueGroups, topics, stalled, history }) {
  const mirrors = new Set(topics.filter(isReadOnly).map((topic) => topic.name));
  const found = [...nodes(cluster), ...disks(history), ...partitions(cluster), ...engineAttention(engine), ...parked(backlogs),
    ...mirrorAttention(topics), ...stalled.map(stall), ...stalledMembers(backlogs, consumerGroups),
    ...undecided(scheduled.filter((one) => !mirrors.has(one.topic)), cluster.facts.now),
    ...deadLetters(backlogs), ...idle(backlogs.filter((one) => !mirrors.has(one.topic)), consumerGroups), ...paused(backlogs, queueGroups)];
  return found.sort((a, b) => Number(b.isBad) - Number(a.isBad));
}

function nodes(cluster) {
  const found = [];
  if (cluster.metadata?.condition === 'MAJORITY_LOST') {
    found.push({
      isBad: true,
      text: 'The metadata have lost their majority, because nodes came back without their data.',
      advice: 'The cluster cannot repair this by itself. The command holdfast doctor names the steps.',
      link: '#/cluster',
    });
  } else if (cluster.metadataLeaderNode === 0) {
    found.push({
      isBad: true,
      text: 'The cluster has no metadata leader.',
      advice: 'Topics and groups cannot be changed. If this does not end within seconds, start the missing nodes.',
      link: '#/cluster',
    });
  }
  if (cluster.highestFeatureLevel > cluster.featureLevel) {
    found.push({
      isBad: false,
      text: `The feature level can be raised from ${cluster.featureLevel} to ${cluster.highestFeatureLevel}.`,
      advice: 'The command holdfast cluster upgrade enables the new features. The cluster does that by itself after cluster.upgrade-after. Then you cannot go back to the previous version.',
    });
  }
  for (const { node, reachable, notReady, state, arriving, leaving } of cluster.nodes) {
    if (!reachable) {
      found.push({
        isBad: true,
        text: `Node ${node.nodeId} does not answer at ${node.address}.`,
        advice: 'Start it, or look at its log. If it is down for good, remove it.',
        link: '#/cluster',
      });
    }
    if (notReady) {
      found.push({ isBad: false, text: `Node ${node.nodeId} is not ready: ${notReady}.`, advice: 'Stop no other node until it is ready.', link: '#/cluster' });
    }
    if (state !== 'ACTIVE') {
      const left = { CORDONED: 'It gets no new replicas.', DRAINING: 'Its replicas move to other nodes.' }[state]
        ?? 'It leaves the cluster once its replicas have moved.';
      found.push({ isBad: false, text: `Node ${node.nodeId} is ${state.toLowerCase()}.`, advice: left, link: '#/cluster' });
    } else if (arriving + leaving > 0) {
      found.push({
        isBad: false,
        text: `${counted(arriving + leaving, 'replica')} of node ${node.nodeId} ${arriving + leaving === 1 ? 'is' : 'are'} moving.`,
        advice: 'The cluster does this by itself.',
        link: '#/cluster',
      });
    }
  }
  return found;
}

function disks(history) {
  return [...history.nodes.keys()].flatMap((node) => {
    const free = history.last(node, 'disk_free_bytes');
    const used = 1 - free / history.last(node, 'disk_bytes');
    const damaged = history.last(node, 'partitions_damaged');
    return [
      ...(used > DISK_USED_MAX ? [{
        isBad: false,
        text: `The disk of node ${node} is ${percent(used)} full: ${bytes(free)} are left.`,
        advice: 'Free space, or shorten what topics keep. A node with a full disk stores no new records.',
        link: '#/topics',
      }] : []),
      ...(damaged > 0 ? [{
        isBad: true,
        text: `${counted(damaged, 'replica')} on node ${node} ${damaged === 1 ? 'is' : 'are'} damaged.`,
        advice: 'Other replicas serve, and the cluster replaces damaged ones. Check the disk of the node.',
        link: '#/cluster',
      }] : []),
    ];
  });
}

function partitions({ unavailable, underReplicated }) {
  const name = ({ topic, partition }) => `${topic}/${partition}`;
  return [
    ...(unavailable.count > 0 ? [{
      isBad: true,
      text: `${counted(unavailable.count, 'partition')} ${unavailable.count === 1 ? 'accepts' : 'accept'} no records: ${names(unavailable.examples.map(name), unavailable.count)}.`,
      advice: 'Too few of their replicas are up and have caught up. Start the missing nodes. If disks are lost, holdfast doctor names the steps.',
    }] : []),
    ...(underReplicated.count > 0 ? [{
      isBad: false,
      text: `${counted(underReplicated.count, 'partition')} ${underReplicated.count === 1 ? 'has' : 'have'} fewer working replicas than configured: ${names(underReplicated.examples.map(name), underReplicated.count)}.`,
      advice: 'They accept records. Start or uncordon the missing nodes, and stop no other node until all replicas have caught up.',
    }] : []),
  ];
}

/** "a, b, c and 7 more" */
function names(all, total = all.length) {
  const some = all.slice(0, NAMES_MAX).join(', ');
  return total > NAMES_MAX ? `${some} and ${count(total - NAMES_MAX)} more` : some;
}

/**
 * One line for each backlog, or one for all groups if there are many.
 * @param {object[]} backlogs
 * @param {(backlog: object) => string} name of the group
 * @param {(backlog: object) => object} one
 * @param {(number: string, names: string) => object} all
 */
function each(backlogs, name, one, all) {
  const groups = [...new Set(backlogs.map(name))];
  return (groups.length > NAMES_MAX ? [all(count(groups.length), names(groups))] : backlogs.map(one))
    .map((line) => ({ isBad: false, ...line }));
}

function stall({ client, held, stalledFor }) {
  const what = Number(held) > 0 ? `holds ${counted(held, 'message')}, and has made no progress` : 'has not taken its messages';
  return {
    isBad: false,
    text: `The ${protocolName(client.protocol)} client ${clientName(client)} ${what} for ${duration(seconds(stalledFor))}.`,
    advice: 'If it hangs, disconnect it.',
    link: `#/connections/${client.connectionId}`,
  };
}

const queueTitle = (one) => (one.displayName ? `Queue ${one.displayName}` : `Queue group ${one.group} of ${one.topic}`);
const queueName = (one) => one.displayName || `${one.topic}/${one.group}`;
const queueLink = (one) => `#/queues/${one.topic}/${one.group}`;

function parked(backlogs) {
  const advice = 'Later records of the same keys wait until you decide.';
  return each(backlogs.filter((one) => Number(one.parked) > 0), queueName, (one) => ({
    text: `${queueTitle(one)} has ${counted(one.parked, 'parked record')}.`, advice, link: queueLink(one),
  }), (number, all) => ({ text: `${number} queue groups have parked records: ${all}.`, advice, link: '#/queues' }));
}

function undecided(scheduled, now) {
  const advice = 'Start or repair a checker of the producer group, or decide the records yourself.';
  const age = (one) => (Date.parse(now) - Date.parse(one.oldestPrepareTime)) / 1000;
  return each(scheduled.filter((one) => one.oldestPrepareTime && age(one) > PREPARED_SECONDS_MAX), (one) => one.topic, (one) => ({
    text: `A prepared record of ${one.topic} has waited ${duration(age(one))} for a decision.`, advice, link: `#/schedule/${one.topic}`,
  }), (number, all) => ({ text: `${number} topics have old prepared records: ${all}.`, advice, link: '#/schedule' }));
}

function deadLetters(backlogs) {
  const advice = 'Look at the reasons, then deliver them again or delete them.';
  return each(backlogs.filter((one) => Number(one.deadLetters) > 0), queueName, (one) => ({
    text: `${queueTitle(one)} has ${counted(one.deadLetters, 'dead letter')}.`, advice, link: queueLink(one),
  }), (number, all) => ({ text: `${number} queue groups have dead letters: ${all}.`, advice, link: '#/queues' }));
}

function idle(backlogs, consumerGroups) {
  const without = new Set(consumerGroups.filter((one) => one.members === 0).map((one) => one.name));
  const found = backlogs.filter((one) => one.kind === 'CONSUMER' && Number(one.records) > 0 && without.has(one.group));
  const advice = 'Start the consumers. If nobody needs the group, delete it.';
  return each(found, (one) => one.group, (one) => ({
    text: `Consumer group ${one.group} has no members, and is ${counted(one.records, 'record')} of ${one.topic} behind.`, advice, link: `#/groups/${encodeURIComponent(one.group)}`,
  }), (number, all) => ({ text: `${number} consumer groups have no members, and are behind: ${all}.`, advice, link: '#/groups' }));
}

function stalledMembers(backlogs, consumerGroups) {
  const read = new Set(consumerGroups.flatMap((one) => (one.members > 0 ? one.topics.map((topic) => `${topic}/${one.name}`) : [])));
  const found = backlogs.filter((one) => one.kind === 'CONSUMER' && one.stalledSeconds >= STALLED_SECONDS && read.has(`${one.topic}/${one.group}`));
  const advice = 'If the member of that partition hangs, disconnect it.';
  return each(found, (one) => one.group, (one) => ({
    text: `Consumer group ${one.group} has committed nothing in a partition of ${one.topic} for ${duration(one.stalledSeconds)}.`,
    advice,
    link: `#/groups/${encodeURIComponent(one.group)}`,
  }), (number, all) => ({ text: `${number} consumer groups commit nothing in a partition: ${all}.`, advice, link: '#/groups' }));
}

function paused(backlogs, queueGroups) {
  const stopped = new Set(queueGroups.filter((one) => one.config.paused).map((one) => `${one.topic}/${one.name}`));
  const found = backlogs.filter((one) => one.kind === 'QUEUE' && Number(one.records) > 0 && stopped.has(`${one.topic}/${one.group}`));
  const advice = 'Resume it when its workers may go on.';
  return each(found, queueName, (one) => ({
    text: `${queueTitle(one)} is paused, and has ${counted(one.records, 'record')} to deliver.`, advice, link: queueLink(one),
  }), (number, all) => ({ text: `${number} queue groups are paused, and have records to deliver: ${all}.`, advice, link: '#/queues' }));
}
