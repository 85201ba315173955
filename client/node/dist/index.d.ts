/// <reference lib="esnext.disposable" preserve="true" />
import { Consumer, type ConsumerOptions } from './consumer';
import { type Check, Checker, type PreparedRecord } from './prepared';
import { Producer, type ProducerOptions } from './producer';
import { Message, type PublishOptions, type PublishResult } from './publisher';
import { Reader, type ReaderOptions } from './reader';
import { type Bytes, type ProducerRecord, type Received } from './records';
import type { ClientOptions } from './settings';
import { type SubscribeOptions, Subscription } from './subscription';
import { Topics } from './topics';
import { Transactions, type TransactionsOptions } from './transactions';
import { type WaitOptions } from './waiting';
import { Worker, type WorkerOptions } from './worker';
export type { PartitionLag } from './consumer';
export { HoldfastError, type WriteOutcome } from './errors';
export { type Delivery, Reject, Retry } from './job';
export type { TopicPartition } from './partitions';
export type { Decision, Question } from './prepared';
export type { SendResult } from './producer';
export type { StoredAt } from './publisher';
export type { DeletedRecords, Hooks, ReceivedRecord, Start } from './records';
export type { SchemaReference } from './registry';
export type { SerializerOptions } from './serializer';
export type { Missed } from './subscription';
export type { Topic, TopicConfig } from './topics';
export type { RunOptions, Transaction } from './transactions';
export type { Handler } from './worker';
export type { Bytes, Check, Checker, ClientOptions, Consumer, ConsumerOptions, Message, PreparedRecord, Producer, ProducerOptions, ProducerRecord, PublishOptions, PublishResult, Reader, ReaderOptions, Received, SubscribeOptions, Subscription, Topics, Transactions, TransactionsOptions, WaitOptions, Worker, WorkerOptions, };
/** The client of one cluster. It connects at its first request. Without options, it finds the cluster as the command line does. */
export declare class Client implements AsyncDisposable {
    #private;
    readonly topics: Topics;
    constructor(options?: ClientOptions | string);
    producer(topic: string, options?: ProducerOptions): Producer;
    reader(topic: string, options?: ReaderOptions): Reader;
    /** @param topics names, or prefixes that end with `*` */
    consumer(topics: string | readonly string[], group: string, options?: ConsumerOptions): Consumer;
    worker(topic: string, group: string, options?: WorkerOptions): Worker;
    /** Stores a message in the topic that claims its subject, if there is one, and sends it to the subscribers. */
    publish(subject: string, value: Bytes, options?: PublishOptions): Promise<PublishResult>;
    /** Resolves when the node has confirmed the subscription. In a subject, `*` stands for one token, and `>` at the end for one or more. */
    subscribe(subjects: string | readonly string[], options?: SubscribeOptions): Promise<Subscription>;
    /** Returns the first reply. The default timeout is 5 s. */
    request(subject: string, value: Bytes, options?: PublishOptions): Promise<Message>;
    /** Answers a request that has arrived as a message, a record or a job, when the earlier sends are stored. */
    reply(request: {
        replyTo?: string;
    }, value: Bytes, options?: PublishOptions): Promise<PublishResult>;
    /** Opens a transactional id, and fences the instance that had it. */
    transactions(id: string, options?: TransactionsOptions): Promise<Transactions>;
    /** Stores a record outside the log, until the program or a checker of the producer group decides. */
    prepare(topic: string, group: string, record: ProducerRecord, options?: WaitOptions): Promise<PreparedRecord>;
    /** Resolves when the checker gets questions. It runs until it is closed. */
    checker(group: string, decide: Check, options?: WaitOptions): Promise<Checker>;
    /** Rejects with SCHEDULE_NOT_FOUND if the record is appended or cancelled already. */
    cancelScheduled(topic: string, scheduleId: string, options?: WaitOptions): Promise<void>;
    /** Runs the work on one record or message of a loop inside the hook `aroundHandler`. Workers and checkers do that themselves. */
    handle<Result>(received: Received, handler: () => Result): Result;
    /**
     * Closes all that receives records. Then it flushes what their handlers may have sent, and rejects if a send has failed whose promise
     * has no handler. After a timeout, unfinished calls fail with CLOSED.
     */
    close(options?: WaitOptions): Promise<void>;
    [Symbol.asyncDispose](): Promise<void>;
}
