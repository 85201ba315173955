import { html, nothing, repeat } from './html.js';

/**
 * @template R
 * @typedef {object} Column
 * @property {string} head
 * @property {(row: R) => unknown} cell
 * @property {boolean} [number] whether the cells are aligned as numbers
 * @property {string} [hint] explains the head
 * @property {(row: R) => number} [value] what a LongList sorts by
 */

/**
 * A table that becomes a list of cards on narrow screens.
 * @template R
 * @param {string} label says to screen readers what the table has
 * @param {Column<R>[]} columns
 * @param {R[]} rows
 * @param {(row: R) => unknown} key identifies a row
 * @param {{head: string, isRising: boolean, choose: (head: string) => void}} [order] if people can choose it
 */
export function table(label, columns, rows, key, order) {
  return html`<div class="scroll"><table aria-label=${label}>
    <thead><tr>${columns.map((column) => html`<th scope="col" class=${column.number ? 'number' : ''} title=${column.hint ?? nothing}
      aria-sort=${order && order.head === column.head ? (order.isRising ? 'ascending' : 'descending') : nothing}>${order && column.value
        ? html`<button type="button" class="sort" @click=${() => order.choose(column.head)}>${column.head}</button>` : column.head}</th>`)}
    </tr></thead>
    <tbody>${repeat(rows, key, (row) => html`<tr>${columns.map((column) =>
    html`<td class=${column.number ? 'number' : ''} data-head=${column.head}>${column.cell(row)}</td>`)}</tr>`)}
    </tbody>
  </table></div>`;
}

/** What to do when there is nothing to show yet. */
export const empty = (title, ...hints) => html`<div class="empty"><p><strong>${title}</strong></p>${hints}</div>`;

/** A horizontal bar. @param {number} share 0 to 1 */
export const bar = (share, label, isFullBad = true) => html`<span class="bar ${isFullBad && share > 0.85 ? 'warn' : ''}" role="img" aria-label=${label} title=${label}>
  <span .style=${`width: ${Math.round(100 * share)}%`}></span></span>`;

/** A named figure. @param {unknown} [note] a second line */
export const figure = (name, value, note = nothing) =>
  html`<div class="figure"><span class="name">${name}</span><span class="value">${value}</span><span class="note">${note}</span></div>`;

/** A small label. @param {'good' | 'warn' | 'bad' | ''} [tone] */
export const badge = (text, tone = '') => html`<span class="badge ${tone}">${text}</span>`;
