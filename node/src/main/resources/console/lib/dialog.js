import { command } from './command.js';
import { html, nothing, render } from './html.js';
import { explain } from './page.js';

/**
 * Asks before something is changed. Shows the equivalent command, and first the plan if there is one.
 *
 * @param {object} what
 * @param {string} what.title
 * @param {unknown} [what.fields] inputs with names, or a function that gets their values and returns them
 * @param {(values: Object<string, string>) => string} what.command gets only the inputs that are filled in
 * @param {(values: Object<string, string>) => Promise<unknown>} [what.plan] loads and returns what would happen
 * @param {string} what.action what the button says
 * @param {boolean} [what.isDangerous]
 * @param {string} [what.name] must be typed before the action is possible
 * @param {(values: Object<string, string>) => Promise<unknown>} what.run shows what it returns, or closes the dialog
 * @param {() => void} [what.cancelled] called if the dialog closes before `run` has succeeded
 */
export function ask(what) {
  const dialog = document.createElement('dialog');
  const origin = document.activeElement;
  const state = { plan: undefined, isBusy: false, problem: '', result: undefined, isDone: false };
  const values = () => Object.fromEntries(new FormData(dialog.querySelector('form')));
  const close = () => dialog.close();

  const attempt = async (work) => {
    Object.assign(state, { isBusy: true, problem: '' });
    draw();
    try {
      await work();
    } catch (failure) {
      state.problem = explain(failure);
    }
    state.isBusy = false;
    draw();
  };
  const loadPlan = () => attempt(async () => { state.plan = await what.plan(values()); });
  const run = () => attempt(async () => {
    state.result = await what.run(values());
    state.isDone = true;
    if (state.result === undefined) {
      close();
    }
  });
  const submit = (event) => {
    event.preventDefault();
    if (!state.isBusy) {
      (what.plan && state.plan === undefined ? loadPlan : run)();
    }
  };
  const change = () => {
    state.plan = undefined; // it belongs to the values before
    draw();
  };
  const commandText = () => {
    try {
      const filled = Object.entries(dialog.open ? values() : {}).filter(([, value]) => value !== '');
      return what.command(Object.fromEntries(filled));
    } catch (failure) {
      return `# ${failure.message}`;
    }
  };

  const buttons = () => {
    if (state.result !== undefined) {
      return html`<button type="button" @click=${close}>Close</button>`;
    }
    const isPlanning = what.plan && state.plan === undefined;
    const isUnnamed = what.name !== undefined && dialog.open && values().confirmation !== what.name;
    return html`
      <button type="button" class="plain" ?autofocus=${!what.fields} @click=${close}>Cancel</button>
      <button type="submit" class=${what.isDangerous && !isPlanning ? 'danger' : 'primary'}
        ?disabled=${state.isBusy || (!isPlanning && isUnnamed)}>${isPlanning ? 'Show the plan' : what.action}</button>`;
  };
  const draw = () => render(html`
    <form @submit=${submit} @input=${change}>
      <h2 id="dialog-title">${what.title}</h2>
      ${typeof what.fields === 'function' ? what.fields(dialog.open ? values() : {}) : what.fields ?? nothing}
      ${state.plan === undefined ? nothing : html`<div class="plan" role="status">${state.plan}</div>`}
      ${what.name === undefined || state.plan === undefined ? nothing : html`
        <label>Type <strong>${what.name}</strong> to confirm
          <input name="confirmation" autocomplete="off" @input=${(event) => { event.stopPropagation(); draw(); }}></label>`}
      ${state.problem ? html`<p class="notice bad" role="alert">${state.problem}</p>` : nothing}
      ${state.result === undefined ? nothing : html`<div class="plan" role="status">${state.result}</div>`}
      <p class="hint">The same in a terminal:</p>
      ${command(commandText())}
      <div class="buttons">${buttons()}</div>
    </form>`, dialog);

  dialog.setAttribute('aria-labelledby', 'dialog-title');
  dialog.addEventListener('close', () => {
    dialog.remove();
    if (!state.isDone) {
      what.cancelled?.();
    }
    origin?.focus?.();
  });
  // Another page is opened, for example by the Back button.
  window.addEventListener('hashchange', close, { once: true });
  document.body.append(dialog);
  draw();
  dialog.showModal();
  draw();
  if (what.plan && !what.fields) {
    loadPlan();
  }
}
