// @ts-check
import { duration, seconds } from './format.js';
import { badge } from './table.js';

/**
 * The session of an MQTT client, as the API defines it.
 * @typedef {object} Session
 * @property {string} clientId
 * @property {string} user
 * @property {string} protocol
 * @property {number} nodeId
 * @property {string} clientAddress
 * @property {string} connectTime
 * @property {string} [disconnectTime]
 * @property {string} [expiry]
 * @property {number} subscriptionCount
 * @property {boolean} subscriptionsUnknown
 * @property {string} connectionId
 * @property {{subject: string, delay?: string, qos: number, retain: boolean}} [will]
 */

/** @param {Session} session */
export const stateBadge = ({ nodeId }) => (nodeId ? badge('connected', 'good') : badge('away'));

/** @param {Session} session */
export const since = (session) => session.disconnectTime ?? session.connectTime;

/** Whether it outlives its connection. Only then are its positions and its messages in flight stored. @param {Session} session */
export const isStored = ({ expiry }) => seconds(expiry) !== 0;

/** @param {Session} session */
export function expiryText(session) {
  if (session.expiry === undefined) {
    return 'never';
  }
  return isStored(session) ? duration(seconds(session.expiry)) : 'at once';
}
