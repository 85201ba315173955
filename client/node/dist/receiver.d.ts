import type { Cluster } from './cluster';
import { type WaitOptions } from './waiting';
/** The life of a reader, consumer, worker, subscription or checker: it runs once, until the application or the client stops it. */
export declare abstract class Receiver implements AsyncDisposable {
    #private;
    protected readonly cluster: Cluster;
    private readonly signal?;
    protected readonly stopped: AbortSignal;
    constructor(cluster: Cluster, signal?: AbortSignal | undefined);
    /** Takes no further records. Those that the application is working on still count. */
    readonly stop: () => void;
    /** Stops. A consumer commits and leaves its group, but does not wait for its loop. A worker waits for its handlers. */
    close(options?: WaitOptions): Promise<void>;
    [Symbol.asyncDispose](): Promise<void>;
    /** Runs after `stop`, perhaps several times. */
    protected abstract finish(): Promise<void> | void;
    /** Call it when the program starts to take records. */
    protected begin(): void;
    /** From now on, the client closes this receiver, and the signal stops it. */
    protected register(): void;
    protected end(): void;
}
