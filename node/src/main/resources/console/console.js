import { allowed, isLoginNeeded, logout, recognize, user } from './lib/access.js';
import { ApiError, NO_ANSWER, session } from './lib/api.js';
import { html, nothing, render } from './lib/html.js';
import { Page, explain } from './lib/page.js';
import { printable } from './lib/printable.js';
import login from './pages/login.js';

/** Addresses after the #, and the modules that show them. "*" stands for a name. */
const ROUTES = [
  ['', 'overview'],
  ['topics', 'topics'],
  ['topics/*', 'topic'],
  ['topics/*/records', 'records'],
  ['topics/*/records/*', 'records'],
  ['schemas', 'schemas'],
  ['schemas/*/*', 'schema'],
  ['live', 'live'],
  ['live/*', 'live'],
  ['groups', 'groups'],
  ['groups/*', 'group'],
  ['queues', 'queues'],
  ['queues/*/*', 'queue'],
  ['exchanges', 'exchanges'],
  ['exchanges/*/*', 'exchange'],
  ['connections', 'connections'],
  ['connections/*', 'connection'],
  ['mqtt', 'sessions'],
  ['mqtt/sessions/*', 'session'],
  ['mqtt/retained', 'retained'],
  ['mqtt/retained/*', 'retained'],
  ['record/*/*/*', 'record'],
  ['schedule', 'schedule'],
  ['schedule/*', 'schedule'],
  ['transactions', 'transactions'],
  ['transactions/*', 'transaction'],
  ['cluster', 'cluster'],
  ['access', 'access'],
];

const SECTIONS = [
  ['', 'Overview', 'cluster'],
  ['topics', 'Topics'],
  ['schemas', 'Schemas'],
  ['live', 'Live'],
  ['groups', 'Consumer groups'],
  ['queues', 'Queues'],
  ['exchanges', 'Exchanges'],
  ['connections', 'Connections', 'cluster'],
  ['mqtt', 'MQTT'],
  ['schedule', 'Schedule'],
  ['transactions', 'Transactions'],
  ['cluster', 'Cluster', 'cluster'],
  ['access', 'Access', 'users'],
];

const RETRY_MS = 2000;
const PRELOAD_MS = 5000;

const SCHEMES = ['light dark', 'light', 'dark'];
const SCHEME_NAMES = { 'light dark': 'as the system', light: 'light', dark: 'dark' };

let page;
let outlet;
let may = {};

const address = () => location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent);

function find(parts) {
  return ROUTES.find(([route]) => {
    const pattern = route.split('/');
    return pattern.length === parts.length && pattern.every((one, i) => one === '*' || one === parts[i]);
  });
}

const load = (module) => import(`./pages/${module}.js`);

/** Shows the page of the address. */
async function open() {
  page?.close();
  const parts = address();
  const route = find(parts);
  const names = parts.filter((part, i) => route?.[0].split('/')[i] === '*');
  outlet = document.createElement('main');
  outlet.tabIndex = -1;
  frame(parts[0]);
  const opened = new Page(outlet, names);
  page = opened;
  if (isLoginNeeded()) {
    login(opened, () => start().catch(retry));
  } else if (route) {
    const module = await load(route[1]);
    if (page === opened) {
      module.default(opened);
      document.title = [printable(names.join(' / ')), SECTIONS.find(([name]) => name === parts[0])?.[1], 'Holdfast'].filter(Boolean).join(' · ');
      outlet.focus({ preventScroll: true });
    }
  } else {
    opened.show(() => html`<h1>Not found</h1><p>The console has no such page. <a href="#/">Go to the overview</a></p>`);
  }
}

/** What surrounds all pages. */
function frame(section) {
  const link = ([name, title, need]) => (need && may[need] === false ? nothing
    : html`<a href="#/${name}" aria-current=${name === section ? 'page' : nothing}>${title}</a>`);
  render(html`
    <a class="skip" href="#/" @click=${skip}>Skip to the content</a>
    <header>
      <a class="brand" href="#/"><img src="/icon.svg" alt="" width="24" height="24">Holdfast</a>
      <nav aria-label="Pages">${isLoginNeeded() ? nothing : SECTIONS.map(link)}</nav>
      <div class="tools">
        <button type="button" class="plain" @click=${changeScheme} title="Colors: ${SCHEME_NAMES[scheme()]}" aria-label="Change the colors">◐</button>
        ${user().user ? html`<button type="button" class="plain" @click=${logout} title="Logged in as ${user().user}">Log out</button>` : nothing}
      </div>
    </header>
    ${outlet}`, document.body);
  document.querySelector('nav [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' }); // on a phone
}

function skip(event) {
  event.preventDefault();
  outlet.focus();
}

const scheme = () => localStorage.getItem('scheme') ?? SCHEMES[0];

function changeScheme() {
  localStorage.setItem('scheme', SCHEMES[(SCHEMES.indexOf(scheme()) + 1) % SCHEMES.length]);
  applyScheme();
  frame(address()[0]);
}

function applyScheme() {
  document.documentElement.style.colorScheme = scheme();
  dispatchEvent(new Event('colorscheme'));
}

/** Finds out who uses the console, and opens the page of the address. */
async function start() {
  await recognize();
  may = isLoginNeeded() ? {} : await allowed({ cluster: ['DESCRIBE', 'CLUSTER'], users: ['ALTER', 'CLUSTER'] });
  await open();
}

/** Tries until the node answers. Browsers load a module that they could not load only after the whole page was loaded again. */
function retry(failure) {
  page?.close();
  render(html`<main><h1>Not ready</h1><p class="notice bad" role="alert">${failure instanceof ApiError ? explain(failure) : NO_ANSWER}</p>
    <p class="muted">This page tries again by itself.</p></main>`, document.body);
  setTimeout(() => recognize().then(() => location.reload(), retry), RETRY_MS);
}

session.required = () => start().catch(retry);
applyScheme();
addEventListener('hashchange', () => open().catch(retry));
start().catch(retry);
// Then people can change pages while the node is away.
setTimeout(() => ROUTES.forEach(([, module]) => load(module).catch(() => {})), PRELOAD_MS);
