// @ts-check

/** @typedef {{sign: ' ' | '-' | '+', lines: string[]}} Run lines that are kept, removed or added */

/** Beyond so many pairs of lines, all between the first and the last change counts as replaced. */
const PAIRS_MAX = 16_000_000;

/**
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Run[]}
 */
export function lineDiff(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail++;
  }
  /** @type {Run[]} */
  const runs = [
    { sign: ' ', lines: after.slice(0, head) },
    ...changes(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    { sign: ' ', lines: after.slice(after.length - tail) },
  ];
  return runs.filter((run) => run.lines.length > 0);
}

/**
 * Keeps a longest common subsequence.
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Run[]}
 */
function changes(before, after) {
  if (before.length * after.length > PAIRS_MAX) {
    return [{ sign: '-', lines: before }, { sign: '+', lines: after }];
  }
  const common = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  /** @type {Run[]} */
  const runs = [];
  /** @param {Run['sign']} sign @param {string} line */
  const add = (sign, line) => {
    const last = runs.at(-1);
    return last?.sign === sign ? last.lines.push(line) : runs.push({ sign, lines: [line] });
  };
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    if (before[i] === after[j]) {
      add(' ', before[i++]);
      j++;
    } else if (j === after.length || (i < before.length && common[i + 1][j] >= common[i][j + 1])) {
      add('-', before[i++]);
    } else {
      add('+', after[j++]);
    }
  }
  return runs;
}
