// @ts-check
import { checkItems, post } from './api.js';
import { holdfast, quote } from './command.js';
import { ask } from './dialog.js';
import { html } from './html.js';
import { headerFields, recordOf } from './produce.js';

/** Opens a form that publishes one message. @param {string} subject what the form begins with */
export function publish(subject) {
  ask({
    title: 'Publish a message',
    fields: (/** @type {Record<string, string>} */ values) => html`
      <label>Subject <input name="subject" required value=${subject} placeholder="orders.eu.created" autocomplete="off"
        autocapitalize="none" spellcheck="false"></label>
      <label>Value <textarea name="value" rows="4" spellcheck="false"></textarea></label>
      <label>Key <input name="key" placeholder="none" autocomplete="off"></label>
      ${headerFields(values)}`,
    command: (values) => {
      const { subject: chosen = 'SUBJECT', ...content } = recordOf(values);
      return `printf '%s\\n' ${quote(JSON.stringify(content))} | ${holdfast(['publish', chosen], { input: 'json' })}`;
    },
    action: 'Publish',
    run: async (values) => {
      const { results } = await post('/v1/messages', { records: [recordOf(values)] });
      checkItems(results);
      const [{ stored }] = results;
      return stored
        ? html`Stored in <a href="#/record/${stored.topic}/${stored.partition}/${stored.offset}">${stored.topic}/${stored.partition}@${stored.offset}</a>`
        : 'Sent to the present subscribers. No topic stores this subject.';
    },
  });
}
