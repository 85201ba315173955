import { allowed } from '../lib/access.js';
import { get, path } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { Follow } from '../lib/follow.js';
import { count, counted, moment, percent } from '../lib/format.js';
import { html, nothing, repeat } from '../lib/html.js';
import { LAST, LastAndNew } from '../lib/last-and-new.js';
import { produce } from '../lib/produce.js';
import { brief, decodeAll, details, matches } from '../lib/record.js';
import { Search } from '../lib/search.js';
import { bar, empty } from '../lib/table.js';
import { produceHint } from '../lib/topic-settings.js';

/** Most records that are shown. Of a live topic, the last ones. */
const SHOWN_MAX = 500;
/** Records from the past come in portions, so that nobody reads a whole topic by accident. */
const PORTION = 100;
/** A search begins when people have not typed for this long. */
const TYPING_MS = 300;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [topic, only = ''] = page.names;
  let partitions = 1;
  let choice = 'last';
  let start = { from: 'earliest', partitions: only };
  /** Where the records come from: a Follow, a LastAndNew or a Search. */
  let source;
  let loading = new AbortController();
  let typing = 0;
  let records = [];
  let looked = 0;
  let found = 0;
  let untilPause = Infinity;
  let filter = '';
  let form = 'text';
  let notes = [];
  let may = {};
  /** Keeps new records in order while they are decoded for the filter. */
  let decoded = Promise.resolve();
  const opened = new Set();

  const isSearch = () => source instanceof Search;
  const isLive = () => !isSearch() && (choice === 'last' || choice === 'latest');
  const note = (message) => {
    notes = [...new Set([...notes, message])];
    page.draw();
  };
  const add = (record) => {
    looked++;
    if (!filter || matches(record, filter)) {
      found++;
      records.push(record);
      records = records.slice(-SHOWN_MAX);
      if (--untilPause <= 0) {
        source.pause();
      }
    }
    page.draw();
  };
  const listener = {
    record(record) {
      if (filter && !isSearch()) {
        const { signal } = loading;
        const own = decodeAll([record]).catch((failure) => note(`Some records were searched only as bytes. ${failure.message}`));
        decoded = Promise.all([decoded, own]).then(() => signal.aborted || add(record));
      } else {
        add(record);
      }
    },
    deleted: ({ partition, from, to }) =>
      note(`Offsets ${from} to ${BigInt(to) - 1n} of partition ${partition} were deleted before they could be shown.`),
    problem: note,
    change: () => page.draw(),
  };
  const resume = () => {
    untilPause = isLive() || isSearch() ? Infinity : PORTION;
    source.resume();
  };
  const stop = () => {
    clearTimeout(typing);
    loading.abort();
    source?.pause();
  };
  const restart = () => {
    stop();
    loading = new AbortController();
    records = [];
    looked = 0;
    found = 0;
    notes = [];
    opened.clear();
    filter = document.querySelector('main [name=find]')?.value.toLowerCase() ?? '';
    if (filter && choice !== 'latest') {
      source = new Search(topic, start, filter, listener);
    } else {
      source = choice === 'last' ? new LastAndNew(topic, start.partitions, listener, loading.signal) : new Follow(topic, start, listener);
    }
    resume();
    page.draw();
  };

  const choose = (event) => {
    event.preventDefault();
    if (!event.currentTarget.reportValidity()) {
      return;
    }
    const values = Object.fromEntries(new FormData(event.currentTarget));
    const from = {
      last: () => 'earliest', // for a search
      time: () => (values.time ? new Date(values.time).toISOString() : 'earliest'),
      offset: () => `@${values.offset || 0}`,
    }[values.from]?.() ?? values.from;
    start = { from, partitions: values.from === 'offset' ? values.partition || '0' : values.partition };
    choice = values.from;
    restart();
  };
  const search = () => {
    clearTimeout(typing);
    typing = setTimeout(restart, TYPING_MS);
  };
  const toggle = (key) => {
    opened.has(key) ? opened.delete(key) : opened.add(key);
    page.draw();
  };

  page.signal.addEventListener('abort', stop);
  page.every(10, async (signal) => {
    partitions = (await get(path`/v1/topics/${topic}`, {}, signal)).topic.config.partitions;
  });
  allowed({ publish: ['PUBLISH', 'TOPIC', topic] }).then((answer) => { may = answer; page.draw(); }, () => {});
  restart();

  const status = () => {
    const hidden = found > SHOWN_MAX ? `, the last ${SHOWN_MAX} are shown` : '';
    if (isSearch()) {
      const state = source.isComplete ? 'Searched all' : `${source.isPaused ? 'Stopped' : 'Searching'} at ${percent(source.progress)}`;
      return html`${source.isComplete ? nothing : bar(source.progress, 'Progress of the search', false)}
        ${state} · ${counted(found, 'match', 'matches')} in ${counted(source.looked, 'record')}${hidden}`;
    }
    const seen = filter ? `${counted(found, 'match', 'matches')} in ${counted(looked, 'new record')}` : counted(looked, 'record');
    return `${source.isPaused ? 'Paused' : source.isOpen ? 'Following' : 'Connecting'} · ${seen}${hidden}`;
  };
  const control = () => {
    const [pause, again] = isSearch() ? ['Stop', 'Search on'] : ['Pause', isLive() ? 'Resume' : 'Show more'];
    return source.isComplete ? nothing
      : html`<button class="primary" @click=${source.isPaused ? resume : () => source.pause()}>${source.isPaused ? again : pause}</button>`;
  };
  const nothingYet = () => {
    if (isSearch()) {
      return source.isComplete ? empty('No record matches.') : source.isPaused
        ? empty('The search is not complete.', html`<p>The records that were not searched yet may match.</p>`) : empty('Searching…');
    }
    if (source.isLoading) {
      return html`<p class="loading">Loading…</p>`;
    }
    return isLive()
      ? empty(filter ? 'Waiting for new records that match.' : 'Waiting for new records.', html`<p>Records that are written now appear here.</p>`)
      : empty('No records from there on.', produceHint(topic));
  };
  const row = (record) => {
    const key = `${record.partition}@${record.offset}`;
    return html`<li>
      <button type="button" class="row" aria-expanded=${opened.has(key)} @click=${() => toggle(key)}>
        <span class="place">${key}</span><span class="when">${moment(record.appendTime)}</span>
        <span class="key">${brief(record.record, 'key')}</span><span class="value">${record.record.subject
    ? html`<span class="muted">${record.record.subject}</span> ` : nothing}${brief(record.record, 'value')}</span>
      </button>
      ${opened.has(key) ? html`<div class="details">${details(record, form)}
        <p><a href="#/record/${topic}/${record.partition}/${record.offset}">Which groups have it?</a></p></div>` : nothing}
    </li>`;
  };

  page.show(() => html`
    <p class="path"><a href="#/topics">Topics</a> / <a href="#/topics/${topic}">${topic}</a></p>
    <div class="title"><h1>Records</h1>
      ${control()}
      ${may.publish ? html`<button @click=${() => produce(topic)}>Produce</button>` : nothing}</div>
    <div class="controls"><form @change=${choose} @submit=${choose}>
      <label>Start at <select name="from">
        <option value="last">${isSearch() && choice === 'last' ? 'the oldest record' : `the last ${LAST} records`}</option>
        <option value="latest">new records</option><option value="earliest">the first record</option>
        <option value="time">a time</option><option value="offset">an offset</option></select></label>
      ${choice === 'time' ? html`<label>Time <input type="datetime-local" step="1" name="time"></label>` : nothing}
      ${choice === 'offset' ? html`<label class="short">Offset <input type="number" min="0" name="offset" value="0"></label>` : nothing}
      <label class="short">Partition <input type="number" name="partition" min="0" max=${partitions - 1} value=${only}
        placeholder=${choice === 'offset' ? '0' : 'all'}></label>
      </form>
      <label class="long">Find <input type="search" name="find" placeholder="text in keys, values and headers" @input=${search}></label>
      <label>Show as <select @change=${(event) => { form = event.target.value; page.draw(); }}>
        <option value="text">text</option><option value="json">JSON</option><option value="hex">bytes</option></select></label>
      <p class="status" role="status">${status()}</p>
    </div>
    ${notes.map((one) => html`<p class="notice warn">${one}</p>`)}
    ${records.length === 0 ? nothingYet()
    : html`<ol class="records">${repeat(isLive() ? records.toReversed() : records, (record) => `${record.partition}@${record.offset}`, row)}</ol>`}
    ${filter ? nothing : html`<p class="hint">${isLive() ? 'The new records' : 'These records'} in a terminal:</p>
      ${command(holdfast(['consume', topic], { partition: start.partitions, from: isLive() ? 'latest' : start.from, follow: isLive() }))}`}`);
}
