// @ts-check
import { call } from './api.js';

/**
 * What the node says about a key or value that begins with the id of a schema. The JSON stays text, so its numbers stay exact.
 * @typedef {{id: number, subject: string, version: number, json: string, error: string, skipped?: boolean}} Decoded
 * @typedef {{done: Promise<Decoded>, result?: Decoded, failure?: Error}} Decoding `failure` says why the node gave no result
 * @typedef {{base64: string, resolve: (result: Decoded) => void, reject: (failure: unknown) => void}} Waiting
 */

const REQUEST_VALUES_MAX = 500;
const REQUEST_CHARACTERS_MAX = 256 << 10;
const REQUEST_MS_MAX = 20_000;
const WAITING_MAX = 5000;
const RECENT_MAX = 200;

/** @type {Waiting[]} */
const waiting = [];
let isSending = false;
/** By Base64. A page that loads its records again shows them decoded at once. @type {Map<string, Decoding>} */
const recent = new Map();

/**
 * Asks the node, in one request with the other values of this moment.
 * @param {Uint8Array} bytes
 * @returns {Decoding | undefined} nothing if the bytes name no schema
 */
export function decode(bytes) {
  if (bytes.length < 5 || bytes[0] !== 0 || new DataView(bytes.buffer, bytes.byteOffset).getInt32(1) <= 0) {
    return undefined;
  }
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return recent.get(base64) ?? start(base64);
}

/** @param {string} base64 */
function start(base64) {
  /** @type {Promise<Decoded>} */
  const answer = new Promise((resolve, reject) => { waiting.push({ base64, resolve, reject }); });
  /** @type {Decoding} */
  const decoding = {
    done: answer.catch((failure) => {
      decoding.failure = failure;
      return { id: 0, subject: '', version: 0, json: '', error: failure.message };
    }).then((result) => {
      decoding.result = result;
      if (result.json && base64.length + result.json.length <= REQUEST_CHARACTERS_MAX) {
        remember(base64, decoding);
      }
      return result;
    }),
  };
  if (waiting.length > WAITING_MAX) {
    waiting.shift()?.reject(new Error('Records arrive faster than the node decodes them.'));
  }
  if (!isSending) {
    isSending = true;
    queueMicrotask(sendAll);
  }
  return decoding;
}

/** @param {string} base64 @param {Decoding} decoding */
function remember(base64, decoding) {
  recent.set(base64, decoding);
  if (recent.size > RECENT_MAX) {
    const [oldest] = recent.keys();
    recent.delete(oldest);
  }
}

async function sendAll() {
  while (waiting.length > 0) {
    let characters = 0;
    const end = waiting.findIndex((one, i) => i === REQUEST_VALUES_MAX || (characters += one.base64.length) > REQUEST_CHARACTERS_MAX);
    const batch = waiting.splice(0, end < 0 ? waiting.length : Math.max(1, end));
    await send(batch).catch((failure) => batch.forEach((one) => one.reject(failure)));
  }
  isSending = false;
}

/** @param {Waiting[]} batch */
async function send(batch) {
  const body = { values: batch.map((one) => one.base64) };
  /** @type {{values: Decoded[]}} */
  const { values } = await call('POST', '/v1/schemas:decode', { body, signal: AbortSignal.timeout(REQUEST_MS_MAX) });
  const hasProgress = values.some((value) => value.json);
  batch.forEach((one, i) => (hasProgress && values[i].skipped ? waiting.push(one) : one.resolve(values[i])));
}
