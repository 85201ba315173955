import type { MessageResult__Output as MessageResult } from './generated/holdfast/v1/MessageResult';
import type { Record__Output } from './generated/holdfast/v1/Record';
import type { StoredAt__Output } from './generated/holdfast/v1/StoredAt';
import { type Cluster } from './cluster';
import { type Bytes, type ProducerRecord, type ReceivedRecord } from './records';
import { type WaitOptions } from './waiting';
export type PublishOptions = Omit<ProducerRecord, 'value' | 'subject'> & WaitOptions;
/** The place of a message in the topic that claims its subject. */
export interface StoredAt {
    topic: string;
    partition: number;
    /** Absent if the message is scheduled. */
    offset?: number;
    appendTime: Date;
}
export interface PublishResult extends Pick<MessageResult, 'duplicate' | 'scheduleId'> {
    /** Absent if the subject has no home. */
    stored?: StoredAt;
}
/** A message of a subscription, or a reply. */
export declare class Message {
    #private;
    readonly isLastValue: boolean;
    readonly subject: string;
    readonly key: Buffer | null;
    readonly value: Buffer | null;
    readonly headers: ReceivedRecord['headers'];
    /** Empty unless the sender waits for a reply. */
    readonly replyTo: string;
    /** Absent for a live message. */
    readonly stored?: StoredAt;
    constructor(publisher: Publisher, record: Record__Output, stored?: StoredAt__Output | null, isLastValue?: boolean);
    get eventTime(): Date;
    reply(value: Bytes, options?: PublishOptions): Promise<PublishResult>;
}
/** Publishes the messages of one client in order. It repeats only what has surely had no effect. */
export declare class Publisher {
    #private;
    private readonly cluster;
    readonly destination = "subjects";
    constructor(cluster: Cluster);
    publish(subject: string, value: Bytes, options?: PublishOptions): Promise<PublishResult>;
    get sendCount(): number;
    /** Waits for the earlier sends. @param firstSend the first that can be a result of the request */
    reply(request: {
        replyTo?: string;
    }, value: Bytes, options: PublishOptions, firstSend?: number): Promise<PublishResult>;
    request(subject: string, value: Bytes, options: PublishOptions): Promise<Message>;
}
