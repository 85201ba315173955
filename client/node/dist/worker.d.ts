import type { QueueConfig } from './generated/holdfast/v1/QueueConfig';
import type { Cluster } from './cluster';
import { type Delivery } from './job';
import { Receiver } from './receiver';
export interface WorkerOptions {
    /** Handlers that run at the same time, up to 10,000. Default: 1. */
    concurrency?: number;
    /** How many jobs one call leases, if fewer handlers are free. Default: it adapts to the speed of the handlers. */
    prefetch?: number;
    /** Only jobs whose headers match this condition, such as `region = 'eu'`. */
    selector?: string;
    /** Creates a missing group, with default settings or with these. Default: true. */
    create?: boolean | QueueConfig;
    /** Default: the lease of the group. */
    leaseMs?: number;
    /** Ends `run`, as `stop()` does. */
    signal?: AbortSignal;
    /** Gets the exceptions of handlers, lost leases and failed settlements. Default: a warning. */
    onError?: (error: unknown, delivery: Delivery) => void;
}
export type Handler = (delivery: Delivery) => unknown;
/** A member of a queue group. It extends the leases of its jobs while their handlers run. */
export declare class Worker extends Receiver {
    #private;
    readonly topic: string;
    readonly group: string;
    private readonly options;
    constructor(cluster: Cluster, topic: string, group: string, options: WorkerOptions);
    /** Accepts a record when the handler returns, and retries it when the handler throws. Ends after `stop`, when all records are settled. */
    run(handler: Handler): Promise<void>;
    protected finish(): Promise<void>;
    /** After a close in a handler, the client must still wait for the job of that handler. */
    protected end(): void;
}
