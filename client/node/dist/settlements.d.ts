import type { Settlement } from './generated/holdfast/v1/Settlement';
import type { TransactionRef } from './generated/holdfast/v1/TransactionRef';
import { type Cluster, type Patience } from './cluster';
/** Sends the settlements of one turn of the event loop in one request. */
export declare class Settlements {
    #private;
    private readonly cluster;
    readonly topic: string;
    private readonly group;
    constructor(cluster: Cluster, topic: string, group: string);
    settle(settlement: Settlement, leaseMs: number): Promise<void>;
    /** Accepts a job if the transaction commits. */
    stage(leaseToken: Buffer, transaction: TransactionRef, patience: Patience): Promise<void>;
}
