/** Limits how long a call waits. The work itself can still take effect. */
export interface WaitOptions {
    /** After this time, the call rejects with DEADLINE_EXPIRED. */
    timeoutMs?: number;
    /** Rejects the call with the reason of the signal. */
    signal?: AbortSignal;
}
export declare const WAIT_KINDS: {
    readonly timeoutMs: "any";
    readonly signal: "AbortSignal";
};
/** Lets tasks wait until another task has changed some state. */
export declare class Condition {
    #private;
    wait(): Promise<void>;
    readonly notify: () => void;
}
/** Returns the function that removes the listener. */
export declare function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void;
/** @param graceMs lets work that has the same timeout fail first, with its better error */
export declare function wait<T>(what: string, options: WaitOptions, work: (timeoutMs?: number) => Promise<T>, graceMs?: number): Promise<T>;
