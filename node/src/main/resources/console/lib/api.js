/** The node refused a request, or did not answer. */
export class ApiError extends Error {
  /**
   * @param {number} status HTTP status; 0 if there was no answer
   * @param {string} message begins with what to do
   * @param {string} reason such as TOPIC_NOT_FOUND
   */
  constructor(status, message, reason = '') {
    super(message);
    this.status = status;
    this.reason = reason;
  }
}

export const SESSION = '/v1/session';
export const NO_ANSWER = 'Start the node again, or open the console of another one: this node does not answer.';
/** A page that reads again and again must not wait forever for one answer. */
const READ_MS_MAX = 20_000;

/** The node reads times without a zone in this one. */
export const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC';

/** Called when a request fails because nobody is logged in. */
export const session = { required: () => {} };

/** Writes values into a path, so that no value can leave its place: path`/v1/topics/${name}` */
export function path(texts, ...values) {
  return texts.reduce((all, text, i) => all + encodeURIComponent(values[i - 1]) + text);
}

/**
 * @param {string} method
 * @param {string} where a path of the API
 * @param {{query?: Object<string, unknown>, body?: unknown, signal?: AbortSignal}} [options]
 * @returns {Promise<any>} the answer, as the API defines it
 */
export async function call(method, where, { query = {}, body, signal } = {}) {
  const ends = signal ? [signal] : [];
  if (method === 'GET') {
    ends.push(AbortSignal.timeout(READ_MS_MAX));
  }
  let response;
  try {
    response = await fetch(where + queryText(query), {
      method,
      signal: AbortSignal.any(ends),
      headers: { 'Time-Zone': ZONE, ...(body === undefined ? {} : { 'Content-Type': 'application/json' }) },
      body: body === undefined ? undefined : JSON.stringify(body),
    });
  } catch (failure) {
    if (failure.name === 'AbortError') {
      throw failure;
    }
    throw new ApiError(0, NO_ANSWER);
  }
  const isJson = (response.headers.get('Content-Type') ?? '').includes('json');
  const answer = isJson ? await response.json() : {};
  if (response.ok) {
    return answer;
  }
  if (response.status === 401 && where !== SESSION) { // there, the password was wrong
    session.required();
  }
  throw new ApiError(response.status, answer.detail || `The node answered ${response.status}.`, answer.reason);
}

/** Absent values are left out; lists repeat their name. */
function queryText(query) {
  const parts = Object.entries(query).flatMap(([name, value]) =>
    [value].flat().filter((one) => one !== undefined && one !== '').map((one) => [name, String(one)]));
  return parts.length === 0 ? '' : `?${new URLSearchParams(parts)}`;
}

export const get = (where, query, signal) => call('GET', where, { query, signal });
export const post = (where, body = {}) => call('POST', where, { body });

/** The name goes into the body, because a path cannot hold every name, such as `..`. */
export const describe = (collection, body, signal) =>
  call('POST', `/v1/${collection}:describe`, { body, signal: AbortSignal.any([signal, AbortSignal.timeout(READ_MS_MAX)]) });

export const describeGroup = (name, signal) => describe('consumerGroups', { name }, signal);

/**
 * All pages of a list.
 * @param {string} where a path of the API
 * @param {string} field name of the list in the answer
 * @param {Object<string, unknown>} [query]
 * @param {AbortSignal} [signal]
 */
export async function list(where, field, query = {}, signal = undefined) {
  const all = [];
  let pageToken = '';
  do {
    const page = await get(where, { ...query, pageToken }, signal);
    all.push(...page[field]);
    pageToken = page.nextPageToken;
  } while (pageToken);
  return all;
}

/** The errors of the items of an answer, each once. */
export function itemErrors(items) {
  return [...new Set(items.filter((item) => item.error).map((item) => item.error.message))];
}

/** @throws {ApiError} if an item failed */
export function checkItems(items) {
  const errors = itemErrors(items);
  if (errors.length > 0) {
    throw new ApiError(200, errors.slice(0, 3).join(' · '));
  }
}
