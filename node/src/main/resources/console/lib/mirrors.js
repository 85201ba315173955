// @ts-check
import { counted, duration, seconds } from './format.js';
import { html, nothing } from './html.js';

/**
 * @typedef {{lagRecords: string, lag: string, problem: string}} Progress
 * @typedef {{name: string, mirror?: {role: string}, mirrorProgress?: Progress}} Topic
 */

const LAG_SECONDS_MAX = 120;

/** @param {Topic} topic */
export const isReadOnly = ({ mirror }) => Boolean(mirror) && mirror?.role !== 'PROMOTED';

/** @param {Progress} progress */
const lag = (progress) => `${counted(progress.lagRecords, 'record')} and ${duration(seconds(progress.lag))} behind its source`;

/** @param {Topic} topic */
export function mirrorNote(topic) {
  const progress = topic.mirrorProgress;
  if (!isReadOnly(topic)) {
    return nothing;
  }
  return html`<p class="notice">${progress ? `This topic is a read-only mirror, ${lag(progress)}.` : 'This topic is demoted, so it is read-only.'}</p>
    ${progress?.problem ? html`<p class="notice bad text">Not copied: ${progress.problem}</p>` : nothing}`;
}

/** @param {Topic[]} topics */
export function mirrorAttention(topics) {
  return topics.flatMap(({ name, mirrorProgress: progress }) => (progress && (progress.problem || Number(seconds(progress.lag)) > LAG_SECONDS_MAX) ? [{
    isBad: progress.problem !== '',
    text: `The mirror ${name} is ${lag(progress)}.`,
    advice: progress.problem ? `Not copied: ${progress.problem}` : 'Check that holdfast mirror run is running.',
    link: `#/topics/${name}`,
  }] : []));
}
