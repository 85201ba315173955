// @ts-check
import { html } from './html.js';
import { badge } from './table.js';

/**
 * @typedef {{name: string, subject: string, version: number}} Reference
 * @typedef {{format: 'AVRO' | 'PROTOBUF' | 'JSON' | 'PULSAR', text: string, references: Reference[]}} Definition
 * @typedef {{subject: string, version: number, id: number, definition: Definition, deleted: boolean}} Version
 */

const FORMATS = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema', PULSAR: 'Pulsar' };

/** @param {Version} one */
export const formatName = (one) => FORMATS[one.definition.format];

/** @param {{subject: string, version: number}} one @param {string} [label] */
export const schemaLink = ({ subject, version }, label = `${subject}, version ${version}`) =>
  html`<a class="text" href="#/schemas/${encodeURIComponent(subject)}/${version}">${label}</a>`;

/** @type {import('./table.js').Column<Version>[]} */
export const VERSION_COLUMNS = [
  { head: 'Id', number: true, hint: 'The number that records carry', cell: (one) => one.id },
  { head: 'Format', cell: formatName },
  { head: 'State', cell: (one) => (one.deleted ? badge('deleted', 'warn') : badge('active')) },
];
