// @ts-check

/** What a browser would obey or hide. Tabs and line ends are layout, and joiners after other scripts are spelling. */
const HIDDEN = /(?![\t\n\r]|(?<=\P{ASCII})\p{Join_Control})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;

/** The blocks that Unicode reserves for scripts that are written from right to left. */
const RIGHT_TO_LEFT = String.raw`[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefe\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]`;
const PHRASE = new RegExp(String.raw`(${RIGHT_TO_LEFT}(?:[^a-zA-Z\n]*${RIGHT_TO_LEFT})?)`, 'u');

/**
 * Shows invisible characters as the escapes of JSON, like the command line and the log.
 * @param {string} text
 */
export const printable = (text) => text.replace(HIDDEN, (hidden) =>
  hidden.split('').map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join(''));

/**
 * Splits a text. Every second part is written from right to left.
 * @param {string} text
 */
export const byDirection = (text) => text.split(PHRASE);

/**
 * Whether a text shows all its characters, and cannot move the words and numbers around it.
 * @param {string} text
 */
export const isPlain = (text) => text.search(HIDDEN) < 0 && !PHRASE.test(text);
