// @ts-check
import { allowed } from '../lib/access.js';
import { get, post } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { bytes, moment, time } from '../lib/format.js';
import { html, nothing, repeat } from '../lib/html.js';
import { explain } from '../lib/page.js';
import { Paged } from '../lib/paged.js';
import { brief, briefRaw, details } from '../lib/record.js';
import { empty } from '../lib/table.js';

/**
 * @typedef {{subject: string, value?: string, valueBase64?: string}} Contents
 * @typedef {{record: Contents, retainTime: string, expireTime?: string, valueBytes: string, path: string}} Retained
 * @typedef {{subject: string, whole?: Retained, mayDelete?: boolean, problem?: string}} Opened
 */

/** The list has only the beginning of each value. */
const BRIEF_BYTES = 300;

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  let [filter = ''] = page.names;
  const query = () => ({ filter, valueBytesMax: BRIEF_BYTES });
  /** @type {Paged<{messages: Retained[]}>} */
  const retained = new Paged(page, '/v1/retained', 'messages', query());
  /** @type {Opened | undefined} */
  let opened;

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const find = (event) => {
    event.preventDefault();
    filter = String(new FormData(event.currentTarget).get('filter')).trim();
    retained.find(query());
    history.replaceState(null, '', `#/mqtt/retained/${encodeURIComponent(filter)}`);
  };
  /** @param {string} subject */
  const toggle = async (subject) => {
    opened = opened?.subject === subject ? undefined : { subject };
    page.draw();
    if (opened) {
      await load(opened, page.signal);
      page.draw();
    }
  };
  /** @param {Opened} one */
  const contents = ({ subject, whole, mayDelete, problem }) => html`<div class="details">
    ${problem ? html`<p class="notice bad" role="alert">${problem}</p>` : whole === undefined ? html`<p class="loading">Loading…</p>` : html`
      <dl><dt>Name in MQTT</dt><dd><pre>${whole.path}</pre></dd>
        ${whole.expireTime ? html`<dt>Expires</dt><dd>${time(whole.expireTime)}</dd>` : nothing}</dl>
      ${details(whole, 'text')}
      ${mayDelete ? html`<button class="danger" @click=${() => remove(subject, retained.reload)}>Delete</button>` : nothing}`}</div>`;
  /** @param {Retained} one */
  const item = (one) => html`<li>
    <button type="button" class="row message" aria-expanded=${opened?.subject === one.record.subject} @click=${() => toggle(one.record.subject)}>
      <span class="place">${bytes(one.valueBytes)}</span><span class="when">${moment(one.retainTime)}</span>
      <span class="key">${one.record.subject}</span><span class="value">${beginning(one)}</span>
    </button>
    ${opened?.subject === one.record.subject ? contents(opened) : nothing}
  </li>`;
  const messages = () => {
    if (retained.answer === undefined) {
      return html`<p class="loading">Loading…</p>`;
    }
    return retained.answer.messages.length > 0
      ? html`<ol class="records">${repeat(retained.answer.messages, (one) => one.record.subject, item)}</ol>`
      : empty(filter ? 'No retained message matches.' : 'No retained messages.', filter
        ? html`<p>Write the filter with subjects: MQTT's <code>sensors/+/temp</code> is <code>sensors.*.temp</code>, and <code>#</code> is <code>&gt;</code>.</p>`
        : html`<p>An MQTT client publishes one with the flag retain.</p>`);
  };

  page.show(() => html`
    <div class="title"><h1>Retained messages</h1><a href="#/mqtt">MQTT sessions</a></div>
    <p class="lead">A subject can have one retained message. New MQTT subscribers get it first.</p>
    <div class="controls"><form @submit=${find}>
      <label class="long">Filter <input name="filter" value=${filter} placeholder="sensors.>" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
      <button class="primary">Find</button>
    </form></div>
    ${messages()}
    ${retained.buttons()}
    <p class="hint">These messages in a terminal:</p>
    ${command(holdfast(['retained', 'list', ...(filter ? [filter] : [])]))}`);
}

/** A text that was cut inside a character arrives as bytes. @param {Retained} one */
function beginning({ record, valueBytes }) {
  if (Number(valueBytes) <= BRIEF_BYTES) {
    return brief(record, 'value');
  }
  if (record.valueBase64 === undefined) {
    return briefRaw(record, 'value');
  }
  const cut = Uint8Array.from(atob(record.valueBase64), (character) => character.charCodeAt(0));
  const text = new TextDecoder().decode(cut, { stream: true });
  return text.includes('\uFFFD') ? html`<span class="muted">${valueBytes} bytes</span>` : text;
}

/** Reads the whole message. @param {Opened} opened @param {AbortSignal} signal */
async function load(opened, signal) {
  try {
    const [{ messages }, may] = await Promise.all([
      get('/v1/retained', { filter: opened.subject }, signal), allowed({ remove: ['PUBLISH', 'SUBJECT', opened.subject] })]);
    opened.whole = messages[0];
    opened.mayDelete = may.remove;
    opened.problem = messages.length === 0 ? 'The message was deleted, or has expired.' : '';
  } catch (failure) {
    opened.problem = explain(failure);
  }
}

/** @param {string} subject @param {() => unknown} done */
function remove(subject, done) {
  ask({
    title: `Delete the retained message of ${subject}`,
    command: () => holdfast(['retained', 'delete', subject]),
    plan: async () => 'New subscribers will not get the message. Present subscribers get no notice, and records in topics stay.',
    action: 'Delete',
    isDangerous: true,
    run: async () => {
      await post('/v1/retained:delete', { filter: subject });
      done();
    },
  });
}
