// @ts-check
import { ApiError, get } from '../lib/api.js';
import { command, holdfast } from '../lib/command.js';
import { counted, words } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { lineDiff } from '../lib/line-diff.js';
import { Paged } from '../lib/paged.js';
import { VERSION_COLUMNS, formatName, schemaLink } from '../lib/schema.js';
import { figure, table } from '../lib/table.js';

/** @typedef {import('../lib/schema.js').Version} Version */

const RELOAD_SECONDS = 60;
/** Unchanged lines that are shown before and after a change. */
const CONTEXT_LINES = 4;

/** @type {import('../lib/table.js').Column<Version>[]} */
const COLUMNS = [{ head: 'Version', cell: (one) => schemaLink(one, `Version ${one.version}`) }, ...VERSION_COLUMNS];

/** One version of a subject, and how it differs from another. @param {import('../lib/page.js').Page} page */
export default function open(page) {
  const [subject, version] = page.names;
  /** @type {Paged<{schemas: Version[]}>} */
  const versions = new Paged(page, '/v1/schemas', 'schemas', { subject, includeDeleted: true, view: 'SCHEMA_VIEW_NO_TEXT' });
  let other = Number(version) - 1;
  /** @type {{schema: Version, settings: {compatibility: string, mode: string}, comparison: unknown} | undefined} */
  let shown;

  const reload = page.every(RELOAD_SECONDS, async (signal) => {
    const wanted = other;
    const [schema, { effective }] = await Promise.all([read(subject, version, signal), get('/v1/schemas:settings', { subject }, signal)]);
    const comparison = wanted > 0 ? await compare(wanted, schema, signal) : nothing;
    if (wanted === other) {
      shown = { schema, settings: effective, comparison };
    }
  });
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const choose = (event) => {
    event.preventDefault();
    other = Number(new FormData(event.currentTarget).get('other'));
    reload();
  };

  page.show(() => html`
    <p class="path"><a href="#/schemas">Schemas</a></p>
    <div class="title"><h1>${subject}</h1></div>
    ${shown === undefined ? html`<p class="loading">Loading…</p>` : html`
      <div class="figures">
        ${figure('Version', shown.schema.version, shown.schema.deleted ? 'deleted' : nothing)}${figure('Id', shown.schema.id)}
        ${figure('Format', formatName(shown.schema))}
        ${figure('Compatibility', words(shown.settings.compatibility))}${figure('Mode', words(shown.settings.mode))}
      </div>
      <pre>${shown.schema.definition.text}</pre>
      ${shown.schema.definition.references.map((one) => html`<p><code>${one.name}</code> is ${schemaLink(one)}.</p>`)}
      ${command(holdfast(['schema', 'show'], { id: shown.schema.id }))}
      <h2>Differences</h2>
      <div class="controls"><form @submit=${choose}>
        <label>From version <input type="number" name="other" min="1" required value=${other > 0 ? other : ''}></label>
        <button>Compare</button>
      </form></div>
      ${shown.comparison}`}
    <h2>Versions</h2>
    ${versions.answer === undefined ? nothing : table('Versions', COLUMNS, versions.answer.schemas, (one) => one.version)}
    ${versions.buttons()}`);
}

/** @type {(subject: string, version: string | number, signal: AbortSignal) => Promise<Version>} */
const read = async (subject, version, signal) =>
  (await get('/v1/schemas:get', { subject, version, includeDeleted: true, view: 'SCHEMA_VIEW_INDENTED' }, signal)).schema;

/** @param {number} version @param {Version} schema @param {AbortSignal} signal */
async function compare(version, schema, signal) {
  try {
    const runs = lineDiff(lines(await read(schema.subject, version, signal)), lines(schema));
    return runs.every((run) => run.sign === ' ') ? html`<p class="muted">The schemas are equal.</p>` : html`<pre class="diff">${runs.map(runView)}</pre>`;
  } catch (failure) {
    if (failure instanceof ApiError && failure.reason === 'SCHEMA_NOT_FOUND') {
      return html`<p class="muted">The subject has no version ${version}.</p>`;
    }
    throw failure;
  }
}

/** Two versions can differ only in their references. @param {Version} one */
const lines = ({ definition }) => [
  ...definition.text.trimEnd().split('\n'),
  ...definition.references.map((one) => `reference ${one.name}: ${one.subject}, version ${one.version}`),
];

/** @param {import('../lib/line-diff.js').Run} run */
function runView(run) {
  /** @param {number} [from] @param {number} [until] */
  const text = (from, until) => run.lines.slice(from, until).map((line) => `${run.sign} ${line}\n`).join('');
  if (run.sign !== ' ') {
    return run.sign === '+' ? html`<ins>${text()}</ins>` : html`<del>${text()}</del>`;
  }
  const hidden = run.lines.length - 2 * CONTEXT_LINES;
  return hidden <= 1 ? text()
    : html`${text(0, CONTEXT_LINES)}<span class="muted">  … ${counted(hidden, 'equal line')}</span>${text(-CONTEXT_LINES)}`;
}
