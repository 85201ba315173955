import { html, nothing } from './html.js';
import { count, time } from './format.js';
import { indented } from './json-text.js';

const HEX_BYTES_MAX = 4096;
const TEXT_MAX = 100_000;

/** @param {object} owner with a field in text or base64, as the API writes bytes */
function contents(owner, field) {
  const coded = owner[`${field}Base64`];
  if (coded !== undefined) {
    return Uint8Array.from(atob(coded), (character) => character.charCodeAt(0));
  }
  return owner[field] === undefined || owner[field] === null ? undefined : new TextEncoder().encode(owner[field]);
}

/** A key, value or header in one line. */
export function brief(owner, field) {
  const text = owner[field];
  if (text === undefined || text === null) {
    return owner[`${field}Base64`] === undefined ? html`<span class="muted">none</span>` : html`<span class="muted">${contents(owner, field).length} bytes</span>`;
  }
  return text === '' ? html`<span class="muted">empty</span>` : text.slice(0, 300);
}

/** @param {'text' | 'json' | 'hex'} form */
export function whole(owner, field, form) {
  const bytes = contents(owner, field);
  if (bytes === undefined || owner.noValue) {
    return html`<span class="muted">none</span>`;
  }
  if (form === 'hex' || owner[field] === undefined) {
    return html`<pre>${hex(bytes)}</pre>`;
  }
  const text = form === 'json' ? indented(owner[field], TEXT_MAX) : owner[field];
  return html`<pre>${text.slice(0, TEXT_MAX)}</pre>${text.length > TEXT_MAX
    ? html`<p class="muted">Only the beginning of ${count(bytes.length)} bytes is shown.</p>` : nothing}`;
}

/** As hexdump writes it: position, bytes, characters. */
function hex(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, HEX_BYTES_MAX); at += 16) {
    const row = [...bytes.subarray(at, at + 16)];
    const codes = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const characters = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${codes.padEnd(47)}  ${characters}`);
  }
  return lines.join('\n') + (bytes.length > HEX_BYTES_MAX ? `\n… ${bytes.length} bytes in all` : '');
}

/**
 * Whether a text occurs in the key, the value, the message id or a header, also between bytes that are not text.
 * @param {{record: any}} stored
 * @param {string} text in lower case
 */
export function matches({ record }, text) {
  const has = (owner, field) => (owner[`${field}Base64`] === undefined ? owner[field] ?? '' : new TextDecoder().decode(contents(owner, field)))
    .toLowerCase().includes(text);
  return has(record, 'key') || has(record, 'value') || has(record, 'messageId')
    || record.headers.some((header) => has(header, 'name') || has(header, 'value'));
}

/** Everything that a stored record has. */
export const details = ({ record }, form) => html`
  <dl>
    ${record.subject ? html`<dt>Subject</dt><dd><pre>${record.subject}</pre></dd>` : nothing}
    ${record.replyTo ? html`<dt>Reply to</dt><dd><pre>${record.replyTo}</pre></dd>` : nothing}
    <dt>Key</dt><dd>${whole(record, 'key', form)}</dd>
    <dt>Value</dt><dd>${whole(record, 'value', form)}</dd>
    ${record.headers.map((header) => html`<dt>${header.name}</dt><dd>${whole(header, 'value', form)}</dd>`)}
    ${record.eventTime ? html`<dt>Event time</dt><dd>${time(record.eventTime)}</dd>` : nothing}
  </dl>`;
