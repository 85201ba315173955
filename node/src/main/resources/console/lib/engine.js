// @ts-check
import { post } from './api.js';
import { holdfast } from './command.js';
import { ask } from './dialog.js';
import { count, counted } from './format.js';
import { html, nothing } from './html.js';
import { bar } from './table.js';

/**
 * @typedef {'RATIS' | 'SHARED'} Engine
 * @typedef {{problem: string, advice: string}} Finding
 * @typedef {object} Status as the API describes it
 * @property {Engine} engine
 * @property {number} partitions
 * @property {{count: number}} left
 * @property {Finding[]} waitsFor
 * @property {boolean} stuck
 * @property {Finding} [outgrown]
 */

const NAMES = { RATIS: 'Ratis', SHARED: 'the shared engine' };

/** @param {string} text as the node words it */
const sentence = (text) => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

/** @param {Status} status */
const progress = ({ engine, partitions, left }) =>
  `${count(partitions - left.count)} of ${counted(partitions, 'partition')} have moved to ${NAMES[engine]}.`;

/** @param {Status} status */
function findings({ engine, waitsFor, stuck, outgrown }) {
  return [
    ...waitsFor.map(({ problem, advice }) => ({
      isBad: stuck, text: `The move to ${NAMES[engine]} ${stuck ? 'is stuck' : 'waits'}: ${problem}.`, advice: sentence(advice),
    })),
    ...(outgrown ? [{ isBad: false, text: sentence(outgrown.problem), advice: sentence(outgrown.advice) }] : []),
  ];
}

/**
 * What an operator should know about the engine.
 * @param {Status} status
 */
export function engineAttention(status) {
  const moving = status.left.count > 0 ? [{ isBad: false, text: progress(status), advice: 'Clients continue to work.' }] : [];
  return [...findings(status), ...moving].map((one) => ({ ...one, link: '#/cluster' }));
}

/**
 * @param {Status} status
 * @param {boolean} mayMove
 * @param {() => void} done called when a move has started
 */
export function engineSection(status, mayMove, done) {
  const other = status.engine === 'RATIS' ? 'SHARED' : 'RATIS';
  return html`<section aria-label="Engine">
    <div class="title"><h2>Engine</h2>
      ${mayMove ? html`<button class="plain" @click=${() => move(other, done)}>Move to ${NAMES[other]}</button>` : nothing}</div>
    <p>${status.left.count === 0 ? `The partitions run on ${NAMES[status.engine]}.`
    : html`${bar(1 - status.left.count / status.partitions, 'Progress of the move', false)} ${progress(status)}`}</p>
    ${findings(status).map((one) => notice(one.isBad ? 'bad' : 'warn', one.text, one.advice))}
  </section>`;
}

/**
 * @param {string} tone
 * @param {string} text
 * @param {string} advice
 */
const notice = (tone, text, advice) => html`<p class="notice ${tone}"><strong>${text}</strong> ${advice}</p>`;

/**
 * @param {Engine} engine
 * @param {() => void} done
 */
function move(engine, done) {
  /** @param {boolean} planOnly */
  const send = (planOnly) => post('/v1/cluster:setEngine', { engine, planOnly });
  ask({
    title: `Move to ${NAMES[engine]}`,
    command: () => holdfast(['cluster', 'engine', engine.toLowerCase()]),
    plan: async () => {
      /** @type {{partitions: number, effects: string[], obstacles: Finding[]}} */
      const { partitions, effects, obstacles } = await send(true);
      return html`<p><strong>${counted(partitions, 'partition')}</strong> will move.</p>
        <ul>${effects.map((effect) => html`<li>${sentence(effect)}</li>`)}</ul>
        ${obstacles.map(({ problem, advice }) => notice('warn', sentence(problem), sentence(advice)))}`;
    },
    action: 'Move',
    run: async () => {
      await send(false);
      done();
    },
  });
}
