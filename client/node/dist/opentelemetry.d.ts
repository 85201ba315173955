import type { Hooks } from './records';
/** Hooks that put the current context into each record, and run each handler in a span whose parent is that context. */
export declare function tracing(): Hooks;
