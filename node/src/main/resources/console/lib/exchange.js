// @ts-check
import { words } from './format.js';
import { html, nothing } from './html.js';
import { badge } from './table.js';

/**
 * Exchanges, bindings and declared queues, as the API defines them.
 * @typedef {{list?: {values: TypedValue[]}, table?: {fields: Arguments}, text?: string}} TypedValue one field, or none for null
 * @typedef {Record<string, TypedValue>} Arguments
 * @typedef {{namespace: string, name: string, durable: boolean, autoDelete: boolean, arguments: Arguments}} Declared
 * @typedef {Declared & {type: string, internal: boolean, delayed: boolean}} Exchange
 * @typedef {{namespace: string, source: string, queue?: string, exchange?: string, key: string, arguments: Arguments}} Binding
 * @typedef {object} Queue
 * @property {Declared & {exclusive: boolean}} declaration
 * @property {{topic: string, group: string}} [logged]
 * @property {{nodeId: number}} [temporary]
 */

/** Identifies an exchange among exchanges, or a queue among queues. @param {string} namespace @param {string} name */
export const id = (namespace, name) => JSON.stringify([namespace, name]);

/** @param {string} namespace @param {string} name */
export const exchangeLink = (namespace, name) =>
  html`<a class="text" href="#/exchanges/${encodeURIComponent(namespace)}/${encodeURIComponent(name)}">${name}</a>`;

/** A logged queue leads to its group. @param {Queue} queue */
export function queueLink({ declaration, logged }) {
  return logged ? html`<a class="text" href="#/queues/${logged.topic}/${logged.group}">${declaration.name}</a>`
    : html`<span class="text">${declaration.name}</span>`;
}

/** @param {Exchange} exchange */
export const typeOf = (exchange) => words(exchange.type);

/** What differs from a plain durable one. @param {Declared & {internal?: boolean, delayed?: boolean, exclusive?: boolean}} declared */
export function flags({ durable, autoDelete, internal, delayed, exclusive }) {
  return Object.entries({ transient: !durable, 'auto-delete': autoDelete, internal, delayed, exclusive })
    .map(([name, isSet]) => (isSet ? html` ${badge(name)}` : nothing));
}

/** @param {Arguments} values */
export const argumentText = (values) => (Object.keys(values).length === 0 ? '–' : html`<code class="text">${fields(values)}</code>`);

/** @param {Arguments} values @returns {string} */
const fields = (values) => Object.keys(values).toSorted().map((name) => `${name}: ${value(values[name])}`).join(', ');

/** @param {TypedValue} typed @returns {string} */
function value(typed) {
  if (typed.list) {
    return `[${typed.list.values.map(value).join(', ')}]`;
  }
  if (typed.table) {
    return `{${fields(typed.table.fields)}}`;
  }
  return typed.text === undefined ? String(Object.values(typed)[0] ?? null) : JSON.stringify(typed.text);
}
