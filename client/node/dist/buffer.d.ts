import { type Cluster } from './cluster';
import { HoldfastError } from './errors';
import { type Encoded } from './records';
export declare const BUFFER_BYTES: number;
/** The result of a record that belongs in the next request. */
export declare const AGAIN: unique symbol;
export type Results<Result> = (Result | HoldfastError | typeof AGAIN)[];
/** The records that have no result yet, oldest first. Records that arrive during a request form the next one. */
export declare class SendBuffer<Result> {
    #private;
    private readonly cluster;
    private readonly destination;
    private readonly bytesMax;
    private readonly send;
    constructor(cluster: Cluster, destination: string, bytesMax: number, send: (records: Uint8Array[], deadline: number) => Promise<Results<Result>>);
    get isFull(): boolean;
    add({ encoded, bytes }: Encoded, timeoutMs: number, resolve: (result: Result) => void, reject: (error: unknown) => void): void;
    /** Waits for the end of a request. */
    progress(): Promise<void>;
    /** Waits until each record that was added before has its result. */
    flush(): Promise<void>;
}
