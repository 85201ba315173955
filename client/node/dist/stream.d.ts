import { type ClientDuplexStream } from '@grpc/grpc-js';
import type { Connection } from './connection';
import { type HoldfastError } from './errors';
/** A node sends something on most streams every 5 s. */
export declare const SILENCE_MAX_MS = 15000;
/** One streaming call. It fails if the node is silent while the client waits for it. */
export declare class Stream<Request, Response> {
    #private;
    private readonly call;
    private readonly connection;
    failure?: HoldfastError;
    constructor(call: ClientDuplexStream<Request, Response>, connection: Connection);
    write(request: Request): void;
    /** Closes this side. */
    end(): void;
    /** Returns nothing after the last response, or when the signal is aborted. */
    read(signal?: AbortSignal, silenceMaxMs?: number): Promise<Response | undefined>;
    /** Closes this side, and waits until the node has closed the other one. */
    finish(): Promise<void>;
    cancel(failure?: HoldfastError): void;
}
