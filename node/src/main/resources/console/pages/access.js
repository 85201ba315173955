import { user } from '../lib/access.js';
import { call, get, list, path, post } from '../lib/api.js';
import { holdfast } from '../lib/command.js';
import { ask } from '../lib/dialog.js';
import { time, words } from '../lib/format.js';
import { html, nothing } from '../lib/html.js';
import { explain } from '../lib/page.js';
import { badge, empty, table } from '../lib/table.js';

const ACTIONS = ['DESCRIBE', 'PUBLISH', 'CONSUME', 'CREATE', 'ALTER', 'DELETE', 'OPERATE'];
const TYPES = ['TOPIC', 'GROUP', 'PRODUCER', 'SUBJECT', 'EXCHANGE', 'QUEUE', 'CLUSTER'];

/** Users, and what they may do. @param {import('../lib/page.js').Page} page */
export default function open(page) {
  let users;
  let permissions = [];
  let answer;

  const reload = page.every(10, async (signal) => {
    [users, permissions] = await Promise.all([
      list('/v1/users', 'users', {}, signal), list('/v1/permissions', 'permissions', {}, signal)]);
  });

  const check = async (event) => {
    event.preventDefault();
    const query = Object.fromEntries(new FormData(event.currentTarget));
    try {
      answer = await get('/v1/permissions:check', query);
    } catch (failure) {
      answer = { problem: explain(failure) };
    }
    page.draw();
  };

  const userColumns = [
    { head: 'User', cell: (one) => html`<strong>${one.name}</strong>` },
    { head: 'Roles', cell: (one) => one.roles.map((role) => badge(role)) },
    { head: 'Password', cell: (one) => (one.hasPassword ? 'yes' : 'no') },
    { head: 'API keys', number: true, cell: (one) => one.apiKeys.length },
    { head: 'Created', cell: (one) => time(one.created) },
    { head: '', cell: (one) => html`<button class="plain" @click=${() => removeUser(one.name, reload)}>Delete</button>` },
  ];
  const permissionColumns = [
    { head: 'User or role', cell: (one) => one.grantee },
    { head: 'Action', cell: (one) => words(one.action) },
    { head: 'Resource', cell: (one) => html`${words(one.resourceType)} ${one.resource}` },
    { head: '', cell: (one) => html`<button class="plain" @click=${() => revoke(one, reload)}>Revoke</button>` },
  ];

  page.show(() => html`
    <h1>Access</h1>
    ${user().secured ? nothing : html`<p class="notice warn">This cluster does not check who sends a request. You can prepare users and permissions.
      They count when the cluster has certificates.</p>`}
    <h2>Check a permission</h2>
    <form class="controls" @submit=${check}>
      <label>User <input name="user" required list="users" autocomplete="off"></label>
      <datalist id="users">${(users ?? []).map((one) => html`<option value=${one.name}>`)}</datalist>
      ${needFields}
      <button class="primary">Check</button>
    </form>
    ${answer?.problem ? html`<p class="notice bad" role="alert">${answer.problem}</p>` : nothing}
    ${answer?.reason ? html`<p class="notice ${answer.allowed ? 'good' : 'warn'}" role="status"><strong>${answer.allowed ? 'Yes' : 'No'}</strong>: ${answer.reason}</p>` : nothing}
    <div class="title"><h2>Users</h2><button @click=${() => createUser(reload)}>Create a user</button></div>
    ${users === undefined ? nothing : users.length === 0 ? empty('No users yet.') : table('Users', userColumns, users, (one) => one.name)}
    <div class="title"><h2>Permissions</h2><button @click=${() => grant(reload)}>Grant a permission</button></div>
    ${permissions.length === 0 ? empty('No permissions yet.', html`<p>Administrators need none.</p>`)
    : table('Permissions', permissionColumns, permissions, (one) => JSON.stringify(one))}`);
}

const needFields = html`
  <label>Action <select name="action">${ACTIONS.map((one) => html`<option value=${one}>${words(one)}</option>`)}</select></label>
  <label>Resource <select name="resourceType">${TYPES.map((one) => html`<option value=${one}>${words(one)}</option>`)}</select></label>
  <label>Name <input name="resource" placeholder="a name, a prefix with *, a filter of subjects, or NAMESPACE/NAME" autocomplete="off"></label>`;

/** The arguments of the command line for a permission. */
function permissionCommand(verb, { grantee = 'USER', action = 'DESCRIBE', resourceType = 'TOPIC', resource = 'TOPIC' }) {
  const words = ['permission', verb, grantee, action.toLowerCase()];
  if (resourceType === 'EXCHANGE' || resourceType === 'QUEUE') { // NAMESPACE/NAME, or * for all
    const [namespace, ...name] = resource === '*' ? ['*', '*'] : resource.split('/');
    return holdfast(words, {
      [resourceType.toLowerCase()]: name.join('/') || 'NAME', namespace: namespace.replaceAll('%2F', '/').replaceAll('%25', '%') });
  }
  return resourceType === 'TOPIC' ? holdfast([...words, resource])
    : holdfast(words, { [resourceType.toLowerCase()]: resourceType === 'CLUSTER' ? true : resource });
}

const named = (permission) => (permission.resourceType === 'CLUSTER' ? { ...permission, resource: '' } : permission);

function grant(done) {
  ask({
    title: 'Grant a permission',
    fields: html`<label>User or role <input name="grantee" required placeholder="a user, or role:NAME" autocomplete="off"></label>${needFields}`,
    command: (values) => permissionCommand('grant', values),
    action: 'Grant',
    run: async (values) => {
      await post('/v1/permissions:grant', { permissions: [named(values)] });
      done();
    },
  });
}

function revoke(permission, done) {
  ask({
    title: 'Revoke a permission',
    command: () => permissionCommand('revoke', permission),
    plan: async () => `${permission.grantee} will lose the permission to ${words(permission.action)} ${words(permission.resourceType)} ${permission.resource}.`,
    action: 'Revoke',
    isDangerous: true,
    run: async () => {
      await post('/v1/permissions:revoke', { permissions: [permission] });
      done();
    },
  });
}

function createUser(done) {
  ask({
    title: 'Create a user',
    fields: html`
      <label>Name <input name="name" required autocomplete="off"></label>
      <label>Password <input name="password" type="password" minlength="8" autocomplete="new-password" placeholder="none: API keys only"></label>
      <label>Role <input name="role" placeholder="none, or administrator" autocomplete="off"></label>`,
    command: ({ name = 'NAME', password, role }) => holdfast(['user', 'create', name], { 'password-prompt': Boolean(password), role }),
    action: 'Create',
    run: async ({ name, password, role }) => {
      await post('/v1/users', { name, password, roles: role ? [role] : [] });
      done();
    },
  });
}

function removeUser(name, done) {
  ask({
    title: `Delete ${name}`,
    command: () => holdfast(['user', 'delete', name]),
    plan: async () => `This deletes the user, with all permissions and API keys, and ends the connections of the user.`,
    action: 'Delete',
    isDangerous: true,
    run: async () => {
      await call('DELETE', path`/v1/users/${name}`);
      done();
    },
  });
}
