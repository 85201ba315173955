import { command, holdfast } from './command.js';
import { bytes, duration, seconds, size, span } from './format.js';
import { html, nothing } from './html.js';

/** What a topic keeps, in words. */
export function retention(config) {
  if (config.stream) {
    return streamRetention(config.stream);
  }
  const limits = [
    config.retainFor ? duration(seconds(config.retainFor)) : '',
    Number(config.retainBytes) > 0 ? `${bytes(config.retainBytes)} a partition` : '',
    config.retainLocalFor ? `${duration(seconds(config.retainLocalFor))} on disk` : '',
    config.retainLocalBytes === undefined ? '' : `${bytes(config.retainLocalBytes)} a partition on disk`,
    config.compaction ? 'the last record of each key' : '',
    { INTEREST: 'until all groups are done', WORK_QUEUE: 'until its group is done' }[config.settled] ?? '',
    config.keepSettledFor ? `settled records for ${duration(seconds(config.keepSettledFor))}` : '',
  ].filter(Boolean);
  return limits.length === 0 ? 'everything' : limits.join(', ');
}

function streamRetention(stream) {
  const limits = [
    stream.ageMax ? duration(seconds(stream.ageMax)) : '',
    Number(stream.bytesMax) > 0 ? bytes(stream.bytesMax) : '',
    Number(stream.recordsMax) > 0 ? `${stream.recordsMax} records` : '',
    Number(stream.subjectRecordsMax) > 0 ? `${stream.subjectRecordsMax} of each subject` : '',
    { INTEREST: 'while a group wants them', WORK_QUEUE: 'until their group is done' }[stream.settled] ?? '',
  ].filter(Boolean);
  return `as a stream: ${limits.join(', ') || 'everything'}`;
}

const exists = (config) => config.partitions !== undefined;
export const hasRanges = (config) => exists(config) && config.partitioner !== 'KAFKA';
const spanValue = (text) => (text ? span(seconds(text)) : '');
const sizeValue = (number) => (Number(number) > 0 ? size(Number(number)) : '');
const subjectsValue = (config) => (config.subjects ?? []).join(' ');
const localSizeValue = (number) => (number === undefined ? '' : sizeValue(number) || '0');
/** An empty field and a zero both remove a limit. */
const isNoLimit = (text) => /^(0+\s*[a-z]*)?$/i.test(text);
/** A local limit of zero moves all records to the tier. */
const isNoLocalLimit = (text) => /^(none)?$/i.test(text);

/** Inputs for the settings of a topic. @param {object} [config] what it has now */
export const settingsFields = (config = {}) => html`
  <label>Store the subjects <input name="subjects" placeholder="none, or orders.> refunds.*" autocomplete="off" .value=${subjectsValue(config)}></label>
  <label>Keep records for <input name="retainFor" placeholder="no limit, or 7d" ?disabled=${Boolean(config.stream)} .value=${spanValue(config.retainFor)}></label>
  <label>Keep settled records for at least <input name="keepSettledFor" placeholder="no minimum, or 4h" ?disabled=${Boolean(config.stream)}
    .value=${spanValue(config.keepSettledFor)}></label>
  <label>Largest size of a partition <input name="retainBytes" placeholder="no limit, or 10GiB" ?disabled=${Boolean(config.stream)}
    .value=${sizeValue(config.retainBytes)}></label>
  <label>Move records to the tier after <input name="retainLocalFor" placeholder="never, or 1d" ?disabled=${Boolean(config.stream)}
    .value=${spanValue(config.retainLocalFor)}></label>
  <label>Move records to the tier beyond <input name="retainLocalBytes" placeholder="never, or 1GiB a partition" ?disabled=${Boolean(config.stream)}
    .value=${localSizeValue(config.retainLocalBytes)}></label>
  <label>Ignore repeated message ids within <input name="dedupWindow" placeholder="never, or 1h" .value=${spanValue(config.dedupWindow)}></label>
  <label class="check"><input type="checkbox" name="compact" ?disabled=${Boolean(config.stream)} ?checked=${Boolean(config.compaction)}> Keep only the last record of each key</label>
  <label>Largest batch of records <input name="maxMessageBytes" placeholder="limit of the nodes, or 2MiB"
    .value=${sizeValue(config.maxMessageBytes)}></label>
  <label>Refuse timestamps older than <input name="timestampBeforeMax" placeholder="no limit, or 7d" .value=${spanValue(config.timestampBeforeMax)}></label>
  <label>Refuse timestamps ahead by more than <input name="timestampAfterMax" placeholder="no limit, or 1h" .value=${spanValue(config.timestampAfterMax)}></label>
  <label class="check"><input type="checkbox" name="stampAppendTime" ?checked=${Boolean(config.stampAppendTime)}> Use the time of the append as the timestamp</label>
  <label class="check"><input type="checkbox" name="deduplicate" ?checked=${Boolean(config.deduplicate)}> Store each numbered record of a producer once</label>
  <label class="check"><input type="checkbox" name="partitioned" ?checked=${Boolean(config.partitioned)}> Always partitioned for Pulsar's clients</label>
  <label class="check"><input type="checkbox" name="ranges" ?checked=${hasRanges(config)} ?disabled=${exists(config)}>
    Keep the order of keys when partitions are added (not for Kafka's producers; cannot be changed later)</label>`;

/** The settings that differ from what the topic has, as a request needs them. The node reads durations and sizes as they were typed. */
export function changedSettings(values, config = {}) {
  const changed = {};
  const set = (name, now, before, wanted) => {
    if (now !== before) {
      changed[name] = wanted;
    }
  };
  const setLimit = (name, shown, isNone = isNoLimit) => {
    const typed = (values[name] ?? '').trim();
    set(name, typed, shown(config[name]), isNone(typed) ? null : typed);
  };
  ['retainFor', 'keepSettledFor', 'dedupWindow', 'timestampBeforeMax', 'timestampAfterMax']
    .forEach((name) => setLimit(name, spanValue));
  ['retainBytes', 'maxMessageBytes'].forEach((name) => setLimit(name, sizeValue));
  setLimit('retainLocalFor', spanValue, isNoLocalLimit);
  setLimit('retainLocalBytes', localSizeValue, isNoLocalLimit);
  const subjects = (values.subjects ?? '').split(' ').filter(Boolean);
  set('subjects', subjects.join(' '), subjectsValue(config), subjects);
  set('compaction', Boolean(values.compact), Boolean(config.compaction), values.compact ? {} : null);
  ['stampAppendTime', 'deduplicate', 'partitioned'].forEach((name) => set(name, Boolean(values[name]), Boolean(config[name]), Boolean(values[name])));
  if (!exists(config) && values.ranges) {
    changed.partitioner = 'RANGES';
  }
  return changed;
}

/** The options of the command line for the same settings. */
export function settingsOptions(changed) {
  const time = (value) => (value === null ? '0s' : value);
  const amount = (value) => (value === null ? '0' : value);
  const local = (value) => (value === null ? 'none' : value);
  return {
    subjects: changed.subjects?.join(','),
    'no-subjects': changed.subjects?.length === 0,
    'retain-for': time(changed.retainFor),
    'retain-bytes': amount(changed.retainBytes),
    'retain-local-for': local(changed.retainLocalFor),
    'retain-local-bytes': local(changed.retainLocalBytes),
    'dedup-window': time(changed.dedupWindow),
    compact: Boolean(changed.compaction),
    'no-compact': changed.compaction === null,
    partitioner: changed.partitioner?.toLowerCase(),
    'max-message-bytes': amount(changed.maxMessageBytes),
    'timestamp-before-max': time(changed.timestampBeforeMax),
    'timestamp-after-max': time(changed.timestampAfterMax),
    'stamp-append-time': changed.stampAppendTime === true,
    'no-stamp-append-time': changed.stampAppendTime === false,
    'keep-settled-for': time(changed.keepSettledFor),
    deduplicate: changed.deduplicate === true,
    'no-deduplicate': changed.deduplicate === false,
    partitioned: changed.partitioned === true,
    'no-partitioned': changed.partitioned === false,
  };
}

/** A command that shows how a topic would be written to. */
export const produceHint = (topic) => html`<p>Produce one here, or run:</p>${command(`echo hello | ${holdfast(['produce', topic])}`)}`;

export const deadLetterNote = (topic) => (topic.deadLetters
  ? html`<p class="muted">This topic holds the dead letters of a queue group.</p>` : nothing);
