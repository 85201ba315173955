import { html } from './html.js';
import { printable } from './printable.js';

/** Quotes an argument for a shell, if it needs it. Invisible characters become escapes, so that the command works as it is shown. */
export function quote(text) {
  if (printable(String(text)) !== String(text)) {
    return `$'${encodeURIComponent(text.toWellFormed()).replaceAll("'", '%27').replaceAll('!', '%21').replaceAll('%', '\\x')}'`;
  }
  return /^(?!=)[\w@%+=:,./-]+$/.test(text) ? text : `'${String(text).replaceAll("'", "'\\''")}'`;
}

/**
 * A command line. Options without a value are left out; true stands for an option that takes none.
 * @param {(string | number)[]} words
 * @param {Object<string, string | number | boolean | undefined>} [options]
 */
export function holdfast(words, options = {}) {
  // The command takes an argument that begins with - for an option.
  const flags = Object.entries(options)
    .filter(([, value]) => value !== undefined && value !== '' && value !== false)
    .map(([name, value]) => (value === true ? `--${name}` : `--${name}${String(value).startsWith('-') ? '=' : ' '}${quote(String(value))}`));
  const quoted = words.map((word) => quote(String(word)));
  const dashed = words.findIndex((word) => String(word).startsWith('-'));
  return ['holdfast', ...(dashed < 0 ? [...quoted, ...flags] : quoted.toSpliced(dashed, 0, ...flags, '--'))].join(' ');
}

/** Shows a command, with a button that copies it. */
export function command(text) {
  const copy = async (event) => {
    const button = event.currentTarget;
    await navigator.clipboard.writeText(text);
    button.textContent = 'Copied';
    setTimeout(() => { button.textContent = 'Copy'; }, 1500);
  };
  // Browsers offer the clipboard only on encrypted pages and on this machine.
  return html`<div class="command"><code>${text}</code>${navigator.clipboard
    ? html`<button type="button" class="plain" aria-label="Copy the command" @click=${copy}>Copy</button>`
    : ''}</div>`;
}
