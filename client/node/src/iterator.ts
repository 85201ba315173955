import { setImmediate as nextTurn } from 'node:timers/promises';

type Handlers<T, A, B> = [(((value: T) => A | PromiseLike<A>) | null)?, (((reason: unknown) => B | PromiseLike<B>) | null)?];

/** The promise of one `next()`. `Promise.race` calls its `then`, but `await` does not. */
class Step<Item> extends Promise<IteratorResult<Item, void>> {
  isRaced = false;
  isRead = true;
  result?: IteratorResult<Item, void>;

  static {
    // With another constructor, `await` would call `then` too.
    this.prototype.constructor = Promise;
  }

  override then<A, B>(...handlers: Handlers<IteratorResult<Item, void>, A, B>): Promise<A | B> {
    this.isRaced = true;
    return super.then(...handlers);
  }
}

/** Notes whether the program looks at the result. */
function watched<Item>(step: Step<Item>, result: IteratorResult<Item, void>): IteratorResult<Item, void> {
  step.result = result;
  step.isRead = false;
  const read = (name: 'done' | 'value') => ({ enumerable: true, get: () => ((step.isRead = true), result[name]) });
  return Object.defineProperties({}, { value: read('value'), done: read('done') }) as IteratorResult<Item, void>;
}

/** Each lost race leaves a waiting `next()`, so an idle loop would grow without this limit. */
const WAITING_MAX = 10_000;

/** The `next()` that gets a result when it comes. */
interface Waiter<Item> {
  step: Step<Item>;
  resolve: (result: IteratorResult<Item, void>) => void;
  reject: (reason: unknown) => void;
}

function newWaiter<Item>(): Waiter<Item> {
  const waiter = {} as Waiter<Item>;
  waiter.step = new Step((resolve, reject) => void Object.assign(waiter, { resolve, reject }));
  return waiter;
}

const SETTLED = new WeakMap<object, Step<unknown>>();

/** Whether a `next()` that has lost its race holds an item. */
export function hasUnread(iterator: object): boolean {
  const step = SETTLED.get(iterator);
  return step !== undefined && !step.isRead && !step.result!.done;
}

/**
 * Makes a generator safe for `Promise.race([iterator.next(), timeout])`. A `next()` that has lost such a race still takes a record, which
 * the program never sees. The following `next()` returns that record.
 *
 * @param stop ends a `next()` that waits, because a generator queues `return()` behind it
 * @param takeReady returns the next item if it has arrived, which is faster than a step of the generator
 */
export function raceable<Item>(source: AsyncGenerator<Item, void>, stop: () => void, takeReady?: () => Item | undefined):
AsyncGenerator<Item, void> {
  const [next, end] = [source.next.bind(source), source.return.bind(source)];
  let last: Waiter<Item> | undefined;
  let waiting = 0;

  async function after(earlier: Step<Item>): Promise<IteratorResult<Item, void>> {
    await earlier;
    if (!earlier.isRead) await nextTurn();
    return earlier.isRead ? next() : earlier.result!;
  }

  source.next = () => {
    const value = last && !last.step.isRaced ? takeReady?.() : undefined;
    if (value) return Promise.resolve({ value, done: false });
    if (last?.step.isRaced && waiting >= WAITING_MAX) {
      last.reject(new RangeError(`wait for the earlier calls of next(): ${WAITING_MAX} are waiting`));
      return Object.assign(last, newWaiter()).step;
    }
    const result = last?.step.isRaced ? after(last.step) : next();
    const waiter = last = newWaiter<Item>();
    waiting++;
    result.then((item) => {
      waiting--;
      SETTLED.set(source, waiter.step);
      waiter.resolve(waiter.step.isRaced ? watched(waiter.step, item) : item);
    }, (error) => {
      waiting--;
      waiter.reject(error);
    });
    return waiter.step;
  };
  source.return = (value) => {
    last = undefined;
    stop();
    return end(value);
  };
  return source;
}
