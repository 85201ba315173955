// @ts-check
import { command, holdfast } from '../lib/command.js';
import { counted, moment } from '../lib/format.js';
import { html, nothing, repeat } from '../lib/html.js';
import { explain } from '../lib/page.js';
import { publish } from '../lib/publish.js';
import { brief, details } from '../lib/record.js';
import { Subscription } from '../lib/subscription.js';
import { empty } from '../lib/table.js';

/**
 * A message in the list.
 * @typedef {object} Row
 * @property {number} number counts the messages that have arrived
 * @property {import('../lib/subscription.js').Message} message
 * @property {string | number} time when it was stored, or else when it arrived
 * @property {number} characters
 * @property {boolean} isOpen
 */

/** The list has the last messages, up to these limits. */
const SHOWN_MAX = 500;
const CHARACTERS_MAX = 16 << 20;
const NOTES_MAX = 5;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [initial = ''] = page.names;
  /** @type {string[]} */
  let filters = [];
  let withLastValues = false;
  /** @type {Subscription | undefined} */
  let subscription;
  /** The newest comes first. @type {Row[]} */
  let rows = [];
  let characters = 0;
  let arrived = 0;
  let dropped = 0;
  /** @type {string[]} */
  let notes = [];
  let problem = '';

  /** @param {string} text */
  const note = (text) => {
    notes = [...new Set([...notes, text])].slice(-NOTES_MAX);
    page.draw();
  };
  /** @type {import('../lib/subscription.js').Listener} */
  const listener = {
    message(message, size) {
      rows.unshift({ number: ++arrived, message, time: message.stored?.appendTime ?? Date.now(), characters: size, isOpen: false });
      characters += size;
      while (rows.length > SHOWN_MAX || (rows.length > 1 && characters > CHARACTERS_MAX)) {
        characters -= rows.pop()?.characters ?? 0;
      }
      page.draw();
    },
    dropped(count) {
      dropped += count;
      page.draw();
    },
    deleted: ({ topic, partition, from, to }) =>
      note(`Offsets ${from} to ${BigInt(to) - 1n} of ${topic}/${partition} were deleted before they could be shown.`),
    resumed: () => note('The subscription was interrupted. Stored messages continue without a gap; live messages of that time are missing.'),
    failed(failure) {
      problem = explain(failure);
      page.draw();
    },
    change: () => page.draw(),
  };

  /** @param {string} text filters with spaces between them */
  const subscribe = (text) => {
    subscription?.pause();
    filters = text.split(/\s+/).filter(Boolean);
    [rows, notes, characters, arrived, dropped] = [[], [], 0, 0, 0];
    subscription = filters.length === 0 ? undefined : new Subscription(filters, withLastValues, listener);
    resume();
  };
  const resume = () => {
    problem = '';
    subscription?.resume();
    page.draw();
  };
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();
    const values = new FormData(event.currentTarget);
    withLastValues = values.get('from') === 'last';
    subscribe(String(values.get('filters')));
    history.replaceState(null, '', `#/live/${encodeURIComponent(filters.join(' '))}`);
  };
  page.signal.addEventListener('abort', () => subscription?.pause());
  subscribe(initial);

  /** @param {Subscription} source */
  const status = (source) => `${source.isPaused ? 'Paused' : source.isOpen ? 'Subscribed' : 'Connecting'} · ${counted(arrived, 'message')}${
    arrived > rows.length ? `, the last ${rows.length} are shown` : ''}`;
  /** @param {Subscription} source */
  const waiting = (source) => empty('Waiting for messages.', source.topics.length === 0
    ? html`<p>No topic stores these subjects, so only messages that are published now appear here.</p>`
    : html`<p>Stored messages come from ${source.topics.map((name, i) => html`${i > 0 ? ', ' : ''}<a href="#/topics/${name}">${name}</a>`)}.</p>`);
  /** @param {Row} row */
  const item = (row) => {
    const { record, stored, lastValue } = row.message;
    return html`<li>
      <button type="button" class="row message" aria-expanded=${row.isOpen} @click=${() => { row.isOpen = !row.isOpen; page.draw(); }}>
        <span class="place">${lastValue ? 'last value' : stored ? 'stored' : 'live'}</span><span class="when">${moment(row.time)}</span>
        <span class="key">${record.subject}</span><span class="value">${brief(record, 'value')}</span>
      </button>
      ${row.isOpen ? html`<div class="details">
        ${details({ record }, 'text')}
        ${stored ? html`<p>Stored in <a href="#/record/${stored.topic}/${stored.partition}/${stored.offset}">${stored.topic}/${stored.partition}@${stored.offset}</a></p>` : nothing}
      </div>` : nothing}
    </li>`;
  };
  const messages = () => {
    if (subscription === undefined) {
      return empty('Subscribe to see messages as they arrive.',
        html`<p>In a filter, <code>*</code> stands for one token of a subject, and <code>&gt;</code> at the end for one or more.</p>`);
    }
    if (rows.length > 0) {
      return html`<ol class="records">${repeat(rows, (row) => row.number, item)}</ol>`;
    }
    return subscription.isOpen ? waiting(subscription) : nothing;
  };

  page.show(() => html`
    <div class="title"><h1>Live</h1>
      ${subscription === undefined ? nothing
    : html`<button @click=${subscription.isPaused ? resume : () => subscription?.pause()}>${subscription.isPaused ? 'Resume' : 'Pause'}</button>`}
      <button @click=${() => publish(filters.find((filter) => !/[*>]/.test(filter)) ?? '')}>Publish</button></div>
    <div class="controls"><form @submit=${submit}>
      <label class="long">Filters <input name="filters" required value=${initial} placeholder="orders.> prices.*" autocomplete="off"
        autocapitalize="none" spellcheck="false"></label>
      <label>Start with <select name="from">
        <option value="latest">new messages</option><option value="last">the last values</option></select></label>
      <button class="primary">Subscribe</button>
      </form>
      <p class="status" role="status">${subscription === undefined ? nothing : status(subscription)}</p>
    </div>
    ${problem ? html`<p class="notice bad" role="alert">${problem}</p>` : nothing}
    ${dropped > 0 ? html`<p class="notice warn">The node dropped ${counted(dropped, 'live message')}, because this page is too slow. Choose a narrower filter.</p>` : nothing}
    ${notes.map((one) => html`<p class="notice warn">${one}</p>`)}
    ${messages()}
    ${subscription === undefined ? nothing : html`<p class="hint">These messages in a terminal:</p>
      ${command(holdfast(['subscribe', ...filters], { last: withLastValues }))}`}`);
}
