import { ZONE } from './api.js';
import { html, nothing } from './html.js';
import { count, counted, minus } from './format.js';
import { table } from './table.js';

/** Inputs that choose a position. The values are as the command line writes them. */
export const positionFields = html`
  <label>Move to <input name="to" required list="positions" value="earliest" autocomplete="off"
    pattern="(?!\\s*\\d+\\s*$).*" title="earliest, latest, @OFFSET, 1h (ago), or a time such as 2026-01-31 12:00"></label>
  <p class="muted">A time without a zone is in ${ZONE}.</p>
  <datalist id="positions"><option value="earliest"><option value="latest"><option value="1h">an hour ago</option><option value="1d">a day ago</option></datalist>`;

/** @param {string} text earliest, latest, @OFFSET, an age or a time @returns {object} the same for the API */
export function position(text) {
  if (text === 'earliest' || text === 'latest') {
    return { [text]: true };
  }
  if (text.startsWith('@')) {
    return { offset: text.slice(1) };
  }
  const age = /^(\d+) *(ms|s|m|h|d)$/.exec(text);
  const time = age ? new Date(Date.now() - age[1] * { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 }[age[2]]) : new Date(text);
  if (Number.isNaN(time.getTime())) {
    throw new Error(`Write earliest, latest, @OFFSET, an age such as 1h, or a time: “${text}” is none of them.`);
  }
  return { time: time.toISOString() };
}

/**
 * What a move of a group means.
 * @param {{name: string, from?: string, to: string}[]} moves one per partition
 */
export function movePlan(moves) {
  const change = moves.map((move) => minus(move.to, move.from));
  const repeated = -change.filter((one) => one < 0).reduce((a, b) => a + b, 0);
  const skipped = change.filter((one) => one > 0).reduce((a, b) => a + b, 0);
  const effects = [
    repeated > 0 ? html`<strong>${counted(repeated, 'record')}</strong> will be delivered again. ` : nothing,
    skipped > 0 ? html`<strong>${counted(skipped, 'record')}</strong> will never be delivered.` : nothing,
    repeated + skipped === 0 ? 'Nothing changes.' : nothing,
  ];
  return html`<p>${effects}</p>${table('Plan', [
    { head: 'Partition', cell: (move) => move.name },
    { head: 'From', number: true, cell: (move) => (move.from === undefined ? '–' : count(move.from)) },
    { head: 'To', number: true, cell: (move) => count(move.to) },
  ], moves, (move) => move.name)}`;
}
