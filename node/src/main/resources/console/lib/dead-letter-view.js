import { command, holdfast } from './command.js';
import { ask } from './dialog.js';
import { count, counted, time } from './format.js';
import { html, nothing } from './html.js';
import { table } from './table.js';

const ROWS_SHOWN = 50;

/**
 * Why records of a group are dead, and what can be done.
 * @param {import('./dead-letters.js').DeadLetters} dead
 */
export function deadLetters(dead, mayAlter, done) {
  if (!dead.counts?.reasons.length) {
    return nothing;
  }
  const { reasons, otherLetters, range, nextOffset, complete } = dead.counts;
  const others = reasons.slice(ROWS_SHOWN).reduce((sum, one) => sum + Number(one.letters), Number(otherLetters));
  const columns = [
    { head: 'Reason', cell: (one) => one.reason || html`<span class="muted">none given</span>` },
    { head: 'Records', number: true, cell: (one) => count(one.letters) },
    { head: 'Last', cell: (one) => time(one.last) },
    { head: 'For example', cell: (one) => html`<span class="sample">${one.example || '–'}</span>` },
    { head: '', cell: (one) => (mayAlter ? html`<button class="plain" @click=${() => redrive(dead, one, done)}>Deliver again</button>` : nothing) },
  ];
  return html`
    <div class="title"><h2>Dead letters</h2>
      ${mayAlter ? html`<button @click=${() => redrive(dead, undefined, done)}>Deliver all again</button>` : nothing}
      ${dead.mayPurge ? html`<button class="danger" @click=${() => purge(dead, done)}>Delete all</button>` : nothing}</div>
    <p class="lead">The group has given up on these records. They are in the topic <a href="#/topics/${dead.name}/records">${dead.name}</a>,
      also after they were delivered again. Reasons that differ only in numbers are one row.</p>
    ${complete ? nothing : html`<p class="muted" role="status">Counted ${count(nextOffset - range.fromOffset)} of
      ${count(range.beforeOffset - range.fromOffset)} so far…</p>`}
    ${table('Dead letters by reason', columns, reasons.slice(0, ROWS_SHOWN), (one) => one.pattern)}
    ${others === 0 ? nothing : html`<p class="muted">Not shown: ${counted(others, 'dead letter')} with further reasons. To see more, run:</p>
      ${command(holdfast(['dlq', 'list', dead.topic, dead.group]))}`}`;
}

/** @param {{pattern: string, reason: string}} [row] absent for all reasons */
function redrive(dead, row, done) {
  let plan;
  let counts;
  // A command line leaves out an empty option.
  const options = row?.pattern === '' ? { filter: '^\\z' } : { reason: row?.pattern };
  ask({
    title: row ? 'Deliver dead letters again' : 'Deliver all dead letters again',
    command: () => holdfast(['dlq', 'redrive', dead.topic, dead.group], options),
    plan: async () => {
      ({ plan, counts } = await dead.planRedrive(row?.pattern));
      return html`<strong>${counted(counts.redriven, 'record')}</strong>${row?.reason ? html` with the reason “${row.reason}”` : nothing}
        will be delivered again, only to ${dead.group}.${leftOut(counts)}`;
    },
    action: 'Deliver again',
    run: async () => {
      const result = await dead.redrive(plan);
      done();
      return html`<strong>${counted(result.redriven, 'record')}</strong> will be delivered again.${leftOut(result)}`;
    },
  });
}

function leftOut({ redrivenBefore, gone, unknown }) {
  const parts = [[redrivenBefore, 'delivered again before'], [gone, 'whose record is deleted'], [unknown, 'unknown to the group']]
    .filter(([letters]) => letters > 0).map(([letters, why]) => `${count(letters)} ${why}`);
  return parts.length === 0 ? nothing : ` Left out: ${parts.join(', ')}.`;
}

function purge(dead, done) {
  let plan;
  let letters;
  ask({
    title: 'Delete dead letters',
    command: () => holdfast(['dlq', 'purge', dead.topic, dead.group]),
    plan: async () => {
      ({ plan, letters } = await dead.planPurge());
      return html`This deletes <strong>${counted(Number(letters), 'dead letter')}</strong>. It cannot be undone.`;
    },
    action: 'Delete for good',
    isDangerous: true,
    run: async () => {
      await dead.purge(plan);
      done();
    },
  });
}
