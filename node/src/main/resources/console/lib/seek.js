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
