// @ts-check
import { ApiError, NO_ANSWER, session } from './api.js';

const RETRY_MS = 1000;
/** The node writes at least a comment every few seconds. */
const SILENCE_MS_MAX = 45_000;

/**
 * A message, as the API defines it.
 * @typedef {object} Message
 * @property {{subject: string, replyTo?: string, headers: object[]}} record
 * @property {{topic: string, partition: number, offset: string, appendTime: string}} [stored] absent for a live message
 * @property {boolean} [lastValue]
 */

/**
 * @typedef {object} Listener
 * @property {(message: Message, characters: number) => void} message
 * @property {(count: number) => void} dropped
 * @property {(range: {topic: string, partition: number, from: string, to: string}) => void} deleted
 * @property {() => void} resumed live messages may be missing before this
 * @property {(failure: ApiError) => void} failed the subscription has paused
 * @property {() => void} change
 */

/**
 * Gets the messages of filters as Server-Sent Events. After a pause, and after the node was away, stored messages continue where they
 * were. It does not use EventSource, which hides why a request was refused.
 */
export class Subscription {
  #filters;
  #withLastValues;
  #listener;
  #position = '';
  #wasOpen = false;
  /** @type {AbortController | undefined} */
  #running;
  isOpen = false;
  /** The homes that it follows. @type {string[]} */
  topics = [];

  /** @param {string[]} filters @param {boolean} withLastValues @param {Listener} listener */
  constructor(filters, withLastValues, listener) {
    this.#filters = filters;
    this.#withLastValues = withLastValues;
    this.#listener = listener;
  }

  get isPaused() {
    return this.#running === undefined;
  }

  async resume() {
    this.pause();
    this.#running = new AbortController();
    const { signal } = this.#running;
    while (!signal.aborted) {
      try {
        await this.#read(signal);
      } catch (failure) {
        if (!signal.aborted && failure instanceof ApiError && !isPassing(failure.status)) {
          this.pause();
          this.#listener.failed(failure);
        }
      }
      if (!signal.aborted) {
        this.isOpen = false;
        this.#listener.change();
        await new Promise((resolve) => { setTimeout(resolve, RETRY_MS); });
      }
    }
  }

  pause() {
    this.#running?.abort();
    this.#running = undefined;
    this.isOpen = false;
    this.#listener.change();
  }

  /** Reads one response to its end. @param {AbortSignal} signal */
  async #read(signal) {
    const query = new URLSearchParams(this.#filters.map((filter) => ['subjects', filter]));
    if (this.#position) {
      query.set('after', this.#position);
    } else if (this.#withLastValues) {
      query.set('lastValues', 'true');
    }
    const call = new AbortController();
    let silence = setTimeout(() => call.abort(), SILENCE_MS_MAX);
    try {
      const response = await fetch(`/v1/messages?${query}`, {
        headers: { Accept: 'text/event-stream' }, signal: AbortSignal.any([signal, call.signal]),
      });
      if (!response.ok || response.body === null) {
        throw await refusal(response);
      }
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let rest = '';
      for (let part = await reader.read(); !part.done && !signal.aborted; part = await reader.read()) {
        clearTimeout(silence);
        silence = setTimeout(() => call.abort(), SILENCE_MS_MAX);
        const events = (rest + part.value).split('\n\n');
        rest = events.pop() ?? '';
        events.forEach((event) => this.#take(event));
      }
    } finally {
      clearTimeout(silence);
      call.abort();
    }
  }

  /** @param {string} event its lines, of which one has the data */
  #take(event) {
    const lines = event.split('\n');
    /** @param {string} name */
    const field = (name) => lines.find((line) => line.startsWith(`${name}:`))?.slice(name.length + 1).trimStart();
    this.#position = field('id') || this.#position;
    const text = field('data');
    if (text === undefined) {
      return;
    }
    const data = JSON.parse(text);
    switch (field('event') ?? 'message') {
      case 'subscribed':
        if (this.#wasOpen) {
          this.#listener.resumed();
        }
        this.#wasOpen = true;
        this.isOpen = true;
        this.topics = data.topics ?? [];
        this.#listener.change();
        break;
      case 'message':
        this.#listener.message(data, text.length);
        break;
      case 'dropped':
        this.#listener.dropped(Number(data.count));
        break;
      case 'deleted':
        this.#listener.deleted(data);
        break;
      case 'problem':
        throw new ApiError(data.status, data.detail, data.reason);
      default:
    }
  }
}

/** Whether a later attempt may succeed. @param {number} status */
const isPassing = (status) => status === 502 || status === 503 || status === 504;

/** @param {Response} response */
async function refusal(response) {
  if (response.status === 401) {
    session.required();
  }
  const problem = await response.json().catch(() => ({}));
  return new ApiError(response.status, problem.detail || NO_ANSWER, problem.reason);
}
