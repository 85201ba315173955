export declare function now(): number;
/** In total, since the start of the process. */
export declare function blockedMs(): number;
/** Returns the function that cancels the timer. */
export declare function after(delayMs: number, expire: () => void): () => void;
