import { setMaxListeners } from 'node:events';
import { checkMillis, checkOptions } from './checks';
import { after } from './clock';
import { HoldfastError } from './errors';

/** Limits how long a call waits. The work itself can still take effect. */
export interface WaitOptions {
  /** After this time, the call rejects with DEADLINE_EXPIRED. */
  timeoutMs?: number;
  /** Rejects the call with the reason of the signal. */
  signal?: AbortSignal;
}

export const WAIT_KINDS = { timeoutMs: 'any', signal: 'AbortSignal' } as const;

/** Lets tasks wait until another task has changed some state. */
export class Condition {
  #change?: PromiseWithResolvers<void>;

  wait(): Promise<void> {
    return (this.#change ??= Promise.withResolvers()).promise;
  }

  readonly notify = (): void => {
    this.#change?.resolve();
    this.#change = undefined;
  };
}

/** Returns the function that removes the listener. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  // Many calls can share one signal.
  if (signal instanceof EventTarget) setMaxListeners(0, signal);
  signal?.addEventListener('abort', listener);
  if (signal?.aborted) listener();
  return () => signal?.removeEventListener('abort', listener);
}

/** @param graceMs lets work that has the same timeout fail first, with its better error */
export async function wait<T>(what: string, options: WaitOptions, work: (timeoutMs?: number) => Promise<T>, graceMs = 0): Promise<T> {
  // As a listener of process signals, close gets their name.
  if (typeof options === 'string' && /^SIG/.test(options)) options = {};
  checkOptions(options, WAIT_KINDS);
  const [timeoutMs, signal] = [checkMillis('timeoutMs', options.timeoutMs), options.signal];
  signal?.throwIfAborted();
  if (timeoutMs === undefined && !signal) return work();
  const cleanUps: (() => void)[] = [];
  return new Promise<T>((resolve, reject) => {
    work(timeoutMs).then(resolve, reject);
    const expire = () => reject(new HoldfastError('DEADLINE_EXPIRED', `${what} has not finished within ${timeoutMs} ms`, 'UNKNOWN', 0));
    if (timeoutMs !== undefined) cleanUps.push(after(timeoutMs + graceMs, expire));
    cleanUps.push(onAbort(signal, () => reject(signal!.reason as Error)));
  }).finally(() => cleanUps.forEach((cleanUp) => cleanUp()));
}
