/** Whether a `next()` that has lost its race holds an item. */
export declare function hasUnread(iterator: object): boolean;
/**
 * Makes a generator safe for `Promise.race([iterator.next(), timeout])`. A `next()` that has lost such a race still takes a record, which
 * the program never sees. The following `next()` returns that record.
 *
 * @param stop ends a `next()` that waits, because a generator queues `return()` behind it
 * @param takeReady returns the next item if it has arrived, which is faster than a step of the generator
 */
export declare function raceable<Item>(source: AsyncGenerator<Item, void>, stop: () => void, takeReady?: () => Item | undefined): AsyncGenerator<Item, void>;
