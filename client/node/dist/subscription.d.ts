import { Message } from './publisher';
import { Receiver } from './receiver';
import { type DeletedRecords, type Start } from './records';
/** Messages that a subscription has not got. After a reconnect, their number is not known. */
export type Missed = {
    kind: 'dropped';
    count: number;
} | {
    kind: 'reconnected';
} | ({
    kind: 'deleted';
} & DeletedRecords);
export interface SubscribeOptions {
    /** Of the subscribers with the same group, one gets each message. Implies `live`. */
    group?: string;
    /** Get all messages live, also those that a topic stores. */
    live?: boolean;
    /** Where stored messages begin. Default: latest. */
    start?: Start;
    /** Instead of `start`: begin with the last stored message of each subject. */
    lastValues?: boolean;
    /** The `position` of an earlier subscription to the same subjects. It overrides `start` and `lastValues`. */
    after?: string;
    /** Default: a warning. */
    onMissed?: (missed: Missed) => void;
    /** For the opening. Default: the request timeout. */
    timeoutMs?: number;
    /** Ends the opening, or the loop. */
    signal?: AbortSignal;
}
/** Yields each stored message once. It yields a live message only while it is connected and keeps up. */
export declare class Subscription extends Receiver implements AsyncIterable<Message> {
    #private;
    private readonly publisher;
    private readonly options;
    private constructor();
    /** Covers the stored messages that the loop has got. Save it for the option `after`. */
    get position(): string | undefined;
    [Symbol.asyncIterator](): AsyncGenerator<Message, void>;
    protected finish(): void;
}
