import type { ConsumeRequest } from './generated/holdfast/v1/ConsumeRequest';
import type { ConsumeResponse__Output as ConsumeResponse } from './generated/holdfast/v1/ConsumeResponse';
import type { SeekTarget } from './generated/holdfast/v1/SeekTarget';
import { type HoldfastError, type WriteOutcome } from './errors';
import type { PausedPartitions, TopicPartition } from './partitions';
import { type DeletedRecords, type ReceivedRecord } from './records';
import type { Sends, Span } from './sends';
import type { Stream } from './stream';
/** The state of one Consume stream. All counts begin with the stream. */
export declare class Membership {
    #private;
    readonly stream: Stream<ConsumeRequest, ConsumeResponse>;
    private readonly paused;
    private readonly sends;
    private readonly onRefusal;
    /** The responses with records or a deletion that the loop has not finished. The window of the node limits them. */
    responses: ConsumeResponse[];
    /** It has arrived, but the program does not know it yet. */
    assignment?: TopicPartition[];
    /** As the program knows them. */
    owned: TopicPartition[];
    processed: number;
    failure?: HoldfastError;
    /** A send has failed unseen, so the records from its input on are not acknowledged. */
    refusal?: Error;
    /** Counts of processed records, each with the sends that its acknowledgement waits for. */
    readonly held: {
        processed: number;
        deletions: number;
        span: Span;
    }[];
    readonly id: string;
    constructor(stream: Stream<ConsumeRequest, ConsumeResponse>, first: ConsumeResponse, paused: PausedPartitions, sends: Sends, onRefusal: () => void);
    get isSilent(): boolean;
    receive(response: ConsumeResponse): void;
    /** Resolves when all processed records are acknowledged, or refused. Only a member that leaves must wait for that. */
    acknowledge(): Promise<void>;
    /** Begins the next records of the first response. */
    take(countMax: number): ReceivedRecord[];
    /** Ends the records that are begun. Unless they have had their effect, they come again. */
    finish(outcome: WriteOutcome, span: Span): void;
    takeDeletion(report: (deleted: DeletedRecords) => Promise<void>): Promise<void>;
    answerAssignment(): void;
    seek(target: SeekTarget): Promise<void>;
    /** Returns the records that are not begun, and tells the node what is paused. */
    rewind(): void;
    end(failure: HoldfastError): void;
}
