// @ts-check
import { command, holdfast } from '../lib/command.js';
import { html } from '../lib/html.js';
import { Paged } from '../lib/paged.js';
import { VERSION_COLUMNS, schemaLink } from '../lib/schema.js';
import { empty, table } from '../lib/table.js';

/** @typedef {import('../lib/schema.js').Version} Version */

const SUBJECTS = { latestOnly: true, view: 'SCHEMA_VIEW_NO_TEXT' };

/** @type {import('../lib/table.js').Column<Version>[]} */
const COLUMNS = [
  { head: 'Subject', cell: (one) => html`<strong>${schemaLink(one, one.subject)}</strong>` },
  { head: 'Latest version', number: true, cell: (one) => one.version },
  ...VERSION_COLUMNS,
];

/** @param {import('../lib/page.js').Page} page */
export default function open(page) {
  /** @type {Paged<{schemas: Version[]}>} */
  const subjects = new Paged(page, '/v1/schemas', 'schemas', SUBJECTS);
  let prefix = '';

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const find = (event) => {
    event.preventDefault();
    const values = new FormData(event.currentTarget);
    prefix = String(values.get('prefix'));
    subjects.find({ ...SUBJECTS, subjectPrefix: prefix, includeDeleted: values.get('state') === 'any' });
  };
  const content = () => {
    if (subjects.answer === undefined) {
      return html`<p class="loading">Loading…</p>`;
    }
    if (subjects.answer.schemas.length > 0) {
      return table('Subjects', COLUMNS, subjects.answer.schemas, (one) => one.subject);
    }
    return prefix ? empty('No subject matches.')
      : empty('No schemas yet.', command(holdfast(['schema', 'register', 'orders-value', 'order.avsc'])));
  };

  page.show(() => html`
    <div class="title"><h1>Schemas</h1></div>
    <p class="lead">A subject has the versions of a schema. Those of the topic T are T-key and T-value.</p>
    <div class="controls"><form @submit=${find}>
      <label class="long">Subject begins with <input name="prefix" autocomplete="off" autocapitalize="none" spellcheck="false"></label>
      <label>State <select name="state"><option value="active">active</option><option value="any">also deleted</option></select></label>
      <button class="primary">Find</button>
    </form></div>
    ${content()}
    ${subjects.buttons()}`);
}
