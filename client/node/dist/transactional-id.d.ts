import type { TransactionRef } from './generated/holdfast/v1/TransactionRef';
import { type Cluster, type Patience } from './cluster';
import { HoldfastError } from './errors';
import type { Input } from './inputs';
/** The encoded records of one request. */
export interface Publish {
    topic: string;
    records: Uint8Array[];
}
/** The client's side of the protocol with the coordinator of a transactional id. */
export declare class TransactionalId {
    #private;
    private readonly cluster;
    readonly name: string;
    private readonly timeoutMs;
    constructor(cluster: Cluster, name: string, timeoutMs: number);
    next(patience: Patience): Promise<TransactionRef>;
    /** Runs a whole transaction, after the earlier ones. Returns its failure, whose outcome is that of the transaction. */
    commit(requests: Publish[], input?: Input): Promise<HoldfastError | undefined>;
}
