import { decode } from './decoding.js';
import { html, nothing, until } from './html.js';
import { count, time } from './format.js';
import { indented } from './json-text.js';
import { schemaLink } from './schema.js';

const HEX_BYTES_MAX = 4096;
const TEXT_MAX = 100_000;
const BRIEF_MAX = 300;
const DECODED_TOGETHER = 250;
/** With this header, the first bytes are no id of a schema. */
const PULSAR_SCHEMA_VERSION = 'holdfast-pulsar-schema-version';

/** Of each record, so that it is decoded only once. */
const decodings = { key: new WeakMap(), value: new WeakMap() };

/** @param {object} owner with a field in text or base64, as the API writes bytes */
function contents(owner, field) {
  const coded = owner[`${field}Base64`];
  if (coded !== undefined) {
    return Uint8Array.from(atob(coded), (character) => character.charCodeAt(0));
  }
  return owner[field] === undefined || owner[field] === null ? undefined : new TextEncoder().encode(owner[field]);
}

/**
 * @param {Object<string, any>} record
 * @param {'key' | 'value'} field
 * @returns {import('./decoding.js').Decoding | undefined} nothing if the field is not typed
 */
function decodingOf(record, field) {
  const beginsWithZero = record[field]?.startsWith('\0') || record[`${field}Base64`]?.startsWith('A');
  if (beginsWithZero && !decodings[field].has(record) && !record.headers?.some(({ name }) => name === PULSAR_SCHEMA_VERSION)) {
    decodings[field].set(record, decode(contents(record, field)));
  }
  return decodings[field].get(record);
}

/**
 * @param {import('./decoding.js').Decoding | undefined} decoding
 * @param {unknown} raw shown while there is no result
 * @param {(result: import('./decoding.js').Decoded) => unknown} view
 */
function whenDecoded(decoding, raw, view) {
  if (decoding === undefined) {
    return raw;
  }
  return decoding.result ? view(decoding.result) : html`${until(decoding.done.then((result) => html`${view(result)}`), html`${raw}`)}`;
}

/** A whole key or value in one line. @param {object} record @param {'key' | 'value'} field */
export function brief(record, field) {
  const raw = briefRaw(record, field);
  return whenDecoded(decodingOf(record, field), raw, ({ json }) => json.slice(0, BRIEF_MAX) || raw);
}

/** Like `brief`, without decoding. The beginning of a typed value can look like one with fewer fields. */
export function briefRaw(owner, field) {
  const text = owner[field];
  if (text === undefined || text === null) {
    return owner[`${field}Base64`] === undefined ? html`<span class="muted">none</span>` : html`<span class="muted">${contents(owner, field).length} bytes</span>`;
  }
  return text === '' ? html`<span class="muted">empty</span>` : text.slice(0, BRIEF_MAX);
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

/** @param {object} record @param {'key' | 'value'} field @param {'text' | 'json' | 'hex'} form */
function wholeDecoded(record, field, form) {
  const raw = whole(record, field, form);
  return form === 'hex' ? raw : whenDecoded(decodingOf(record, field), raw, (result) => (result.json
    ? html`${whole(result, 'json', 'json')}
      <p class="muted">Decoded with schema ${result.id}: ${schemaLink(result)}</p>
      <details><summary>Stored bytes</summary>${whole(record, field, 'hex')}</details>`
    : html`${raw}<p class="muted">These bytes begin like a typed record, but are not decoded: ${result.error}</p>`));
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
 * Lets `matches` find text in the JSON of these records too. Fails if the node does not answer.
 * @param {{record: object}[]} records
 */
export async function decodeAll(records) {
  for (let i = 0; i < records.length; i += DECODED_TOGETHER) {
    const started = records.slice(i, i + DECODED_TOGETHER).flatMap(({ record }) => [decodingOf(record, 'key'), decodingOf(record, 'value')]);
    for (const decoding of started.filter(Boolean)) {
      await decoding.done;
      if (decoding.failure) {
        throw decoding.failure;
      }
    }
  }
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
    || Object.values(decodings).some((known) => has(known.get(record)?.result ?? {}, 'json'))
    || record.headers.some((header) => has(header, 'name') || has(header, 'value'));
}

/** Everything that a stored record has. */
export const details = ({ record }, form) => html`
  <dl>
    ${record.subject ? html`<dt>Subject</dt><dd><pre>${record.subject}</pre></dd>` : nothing}
    ${record.replyTo ? html`<dt>Reply to</dt><dd><pre>${record.replyTo}</pre></dd>` : nothing}
    <dt>Key</dt><dd>${wholeDecoded(record, 'key', form)}</dd>
    <dt>Value</dt><dd>${wholeDecoded(record, 'value', form)}</dd>
    ${record.headers.map((header) => html`<dt>${header.name}</dt><dd>${whole(header, 'value', form)}</dd>`)}
    ${record.eventTime ? html`<dt>Event time</dt><dd>${time(record.eventTime)}</dd>` : nothing}
  </dl>`;
