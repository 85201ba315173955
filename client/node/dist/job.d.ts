import type { Delivery__Output as ApiDelivery } from './generated/holdfast/v1/Delivery';
import type { Settlement } from './generated/holdfast/v1/Settlement';
import { type ReceivedRecord } from './records';
import type { Sends, Span } from './sends';
import type { Settlements } from './settlements';
export interface Delivery extends ReceivedRecord, Pick<ApiDelivery, 'deliveryCount' | 'failureCount'> {
    /** Aborted when the lease has ended or cannot be extended. Another member may then get the record. */
    signal: AbortSignal;
}
/** A handler throws it to make the record a dead letter. */
export declare class Reject extends Error {
}
/** A handler throws it to get the record again, after this delay or that of the group. */
export declare class Retry extends Error {
    readonly delayMs?: number | undefined;
    constructor(reason?: string, delayMs?: number | undefined);
}
/** A leased record, from its arrival until its settlement. Its times are real ones, because a lease also runs while the event loop is blocked. */
export declare class Job {
    #private;
    private readonly settlements;
    private readonly sends;
    private readonly report;
    readonly delivery: Delivery;
    readonly bytes: number;
    readonly arrivedAt: number;
    /** Present once the handler has begun. */
    span?: Span;
    /** @param ageMs how long ago the lease may have begun */
    constructor(settlements: Settlements, sends: Sends, { record, lease, leaseToken, deliveryCount, failureCount }: ApiDelivery, ageMs: number, report: (error: unknown, delivery: Delivery) => void);
    /** Reports the end of the lease, once. */
    checkLease(): boolean;
    /** Call it often. */
    keepLease(extensionMs?: number): void;
    /** Runs the handler, and returns how to settle. A transaction may have done that already. */
    run(handle: () => unknown, stopped: AbortSignal): Promise<Settlement | undefined>;
    /** An accept waits for the earlier sends, and the caller keeps the lease meanwhile. */
    settle(settlement?: Settlement): Promise<void>;
}
