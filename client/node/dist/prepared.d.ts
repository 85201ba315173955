import { type Cluster } from './cluster';
import { Receiver } from './receiver';
import { type Received } from './records';
import type { WaitOptions } from './waiting';
export type Decision = 'commit' | 'rollBack' | 'unknown';
/** An undecided record, about which the cluster asks. */
export interface Question extends Received {
    topic: string;
    messageId: string;
}
export type Check = (question: Question) => Decision | Promise<Decision>;
/** A record that is appended only if it is committed. The first decision wins. */
export declare class PreparedRecord {
    #private;
    private readonly cluster;
    readonly topic: string;
    readonly scheduleId: string;
    readonly messageId: string;
    constructor(cluster: Cluster, topic: string, scheduleId: string, messageId: string);
    /** The offset is absent if it is no longer known. */
    commit(options?: WaitOptions): Promise<{
        partition: number;
        offset?: number;
    }>;
    rollBack(options?: WaitOptions): Promise<void>;
}
/** Answers the questions about the undecided records of a producer group, one at a time. */
export declare class Checker extends Receiver {
    #private;
    readonly group: string;
    private readonly decide;
    private constructor();
    protected finish(): void;
}
