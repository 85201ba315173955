// @ts-check
import { words } from './format.js';
import { badge } from './table.js';

/**
 * A transactional id and its active transaction, as the API defines it.
 * @typedef {object} Transaction
 * @property {string} id
 * @property {string} state
 * @property {string} timeout
 * @property {string} number
 * @property {string} [beginTime]
 * @property {number} participants
 * @property {string} lastResult
 * @property {string} useTime
 * @property {number} coordinatorNode
 */

/** As in `holdfast doctor`. */
const OLD_SECONDS = 30;

/** Seconds since the active transaction began; 0 if there is none. @param {Transaction} transaction */
export const age = ({ beginTime }) => (beginTime ? Math.max(0, (Date.now() - Date.parse(beginTime)) / 1000) : 0);

/** @param {Transaction} transaction */
export const stateBadge = (transaction) => badge(words(transaction.state), age(transaction) > OLD_SECONDS ? 'warn' : '');

/** @param {Transaction} transaction */
export const lastResult = (transaction) => (transaction.lastResult === 'UNSPECIFIED' ? '–' : words(transaction.lastResult));
