import { checkItems, path, post } from './api.js';
import { holdfast, quote } from './command.js';
import { ask } from './dialog.js';
import { html } from './html.js';

/** Opens a form that writes one record. */
export function produce(topic, done) {
  ask({
    title: `Produce to ${topic}`,
    fields: (values) => html`
      <label>Subject <input name="subject" placeholder="none, or orders.eu.created" autocomplete="off"></label>
      <label>Key <input name="key" placeholder="none" autocomplete="off"></label>
      <label>Value <textarea name="value" rows="6" spellcheck="false"></textarea></label>
      ${headerFields(values)}
      <label>Deliver in <input name="delay" placeholder="now, or 5m" autocomplete="off"></label>`,
    // As JSON, because plain input is one record for each line, and has no headers.
    command: (values) => `printf '%s\\n' ${quote(JSON.stringify(recordOf(values)))} | ${holdfast(['produce', topic], { input: 'json', delay: delayOf(values) })}`,
    action: 'Produce',
    run: async (values) => {
      const record = { ...recordOf(values), delay: delayOf(values) };
      const { results } = await post(path`/v1/topics/${topic}/records`, { records: [record] });
      checkItems(results);
      done?.();
      const [{ partition, offset, scheduleId }] = results;
      return scheduleId
        ? html`It is <a href="#/schedule/${topic}">scheduled</a>.`
        : html`Stored on a majority of its replicas: <a href="#/record/${topic}/${partition}/${offset}">${topic}/${partition}@${offset}</a>`;
    },
  });
}

const delayOf = ({ delay = '' }) => delay.trim() || undefined;

/** What the button and the command send. */
export function recordOf(values) {
  const headers = filledRows(values).map((row) => ({ name: values[`headerName${row}`] ?? '', value: values[`headerValue${row}`] ?? '' }));
  return { subject: values.subject?.trim() || undefined, key: values.key || undefined, value: values.value ?? '', headers: headers.length > 0 ? headers : undefined };
}

/** The numbers of the rows of headers that are not empty, in order. */
const filledRows = (values) => [...new Set(Object.keys(values)
  .filter((name) => name.startsWith('header') && values[name] !== '').map((name) => Number(name.replace(/\D+/, ''))))];

/** The rows that are filled in, and an empty one. */
export const headerFields = (values) => Array.from({ length: (filledRows(values).at(-1) ?? -1) + 2 }, (none, row) => html`<div class="pairs">
  <label>Header <input name="headerName${row}" placeholder="none" autocomplete="off" ?required=${Boolean(values[`headerValue${row}`])}></label>
  <label>Its value <input name="headerValue${row}" autocomplete="off"></label></div>`);
