/// <reference lib="esnext.disposable" preserve="true" />
import { ScheduleService } from './api';
import { check, checkStrings } from './checks';
import { Cluster } from './cluster';
import { Consumer, type ConsumerOptions } from './consumer';
import { checkItems } from './errors';
import { type Check, Checker, prepare, type PreparedRecord } from './prepared';
import { Producer, type ProducerOptions } from './producer';
import { Message, Publisher, type PublishOptions, type PublishResult } from './publisher';
import { Reader, type ReaderOptions } from './reader';
import { type Bytes, type ProducerRecord, type Received, runHandler } from './records';
import { REGISTRIES, Registry } from './registry';
import type { ClientOptions } from './settings';
import { type SubscribeOptions, Subscription } from './subscription';
import { Topics } from './topics';
import { Transactions, type TransactionsOptions } from './transactions';
import { wait, type WaitOptions } from './waiting';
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
export type {
  Bytes, Check, Checker, ClientOptions, Consumer, ConsumerOptions, Message, PreparedRecord, Producer, ProducerOptions, ProducerRecord,
  PublishOptions, PublishResult, Reader, ReaderOptions, Received, SubscribeOptions, Subscription, Topics, Transactions, TransactionsOptions,
  WaitOptions, Worker, WorkerOptions,
};

/** The client of one cluster. It connects at its first request. Without options, it finds the cluster as the command line does. */
export class Client implements AsyncDisposable {
  readonly topics: Topics;
  readonly #cluster: Cluster;
  readonly #publisher: Publisher;

  constructor(options: ClientOptions | string = {}) {
    this.#cluster = new Cluster(typeof options === 'string' ? { addresses: options } : options);
    this.topics = new Topics(this.#cluster);
    this.#publisher = new Publisher(this.#cluster);
    REGISTRIES.set(this, new Registry(this.#cluster));
  }

  producer(topic: string, options: ProducerOptions = {}): Producer {
    check('topic', topic, 'string');
    return new Producer(this.#cluster, topic, options);
  }

  reader(topic: string, options: ReaderOptions = {}): Reader {
    check('topic', topic, 'string');
    return new Reader(this.#cluster, topic, options);
  }

  /** @param topics names, or prefixes that end with `*` */
  consumer(topics: string | readonly string[], group: string, options: ConsumerOptions = {}): Consumer {
    check('group', group, 'string');
    return new Consumer(this.#cluster, group, checkStrings('topic', topics), options);
  }

  worker(topic: string, group: string, options: WorkerOptions = {}): Worker {
    check('topic', topic, 'string');
    check('group', group, 'string');
    return new Worker(this.#cluster, topic, group, options);
  }

  /** Stores a message in the topic that claims its subject, if there is one, and sends it to the subscribers. */
  publish(subject: string, value: Bytes, options?: PublishOptions): Promise<PublishResult> {
    return this.#publisher.publish(subject, value, options);
  }

  /** Resolves when the node has confirmed the subscription. In a subject, `*` stands for one token, and `>` at the end for one or more. */
  async subscribe(subjects: string | readonly string[], options: SubscribeOptions = {}): Promise<Subscription> {
    return Subscription.open(this.#cluster, this.#publisher, checkStrings('subject', subjects), options);
  }

  /** Returns the first reply. The default timeout is 5 s. */
  request(subject: string, value: Bytes, options: PublishOptions = {}): Promise<Message> {
    return this.#publisher.request(subject, value, options);
  }

  /** Answers a request that has arrived as a message, a record or a job, when the earlier sends are stored. */
  reply(request: { replyTo?: string }, value: Bytes, options: PublishOptions = {}): Promise<PublishResult> {
    return request instanceof Message ? request.reply(value, options) : this.#publisher.reply(request, value, options);
  }

  /** Opens a transactional id, and fences the instance that had it. */
  transactions(id: string, options: TransactionsOptions = {}): Promise<Transactions> {
    return Transactions.open(this.#cluster, id, options);
  }

  /** Stores a record outside the log, until the program or a checker of the producer group decides. */
  prepare(topic: string, group: string, record: ProducerRecord, options: WaitOptions = {}): Promise<PreparedRecord> {
    return prepare(this.#cluster, topic, group, record, options);
  }

  /** Resolves when the checker gets questions. It runs until it is closed. */
  checker(group: string, decide: Check, options: WaitOptions = {}): Promise<Checker> {
    return Checker.open(this.#cluster, group, decide, options);
  }

  /** Rejects with SCHEDULE_NOT_FOUND if the record is appended or cancelled already. */
  async cancelScheduled(topic: string, scheduleId: string, options: WaitOptions = {}): Promise<void> {
    check('topic', topic, 'string');
    check('scheduleId', scheduleId, 'string');
    await this.#cluster.within('cancelScheduled', options, (patience) =>
      this.#cluster.call(ScheduleService.CancelScheduled, () => ({ topic, scheduleIds: [scheduleId] }), { ...patience, check: checkItems }));
  }

  /** Runs the work on one record or message of a loop inside the hook `aroundHandler`. Workers and checkers do that themselves. */
  handle<Result>(received: Received, handler: () => Result): Result {
    return runHandler(this.#cluster.hooks, received, handler);
  }

  /**
   * Closes all that receives records. Then it flushes what their handlers may have sent, and rejects if a send has failed whose promise
   * has no handler. After a timeout, unfinished calls fail with CLOSED.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    const { receivers, buffers, sends } = this.#cluster;
    let isWaiting = false;
    await wait('close', options, async () => {
      isWaiting = true;
      const closings = await Promise.allSettled([...receivers].map((receiver) => receiver.close()));
      await Promise.allSettled([sends.all.reach(sends.count), ...[...buffers].map((buffer) => buffer.flush())]);
      isWaiting = false;
      this.#cluster.close(false);
      for (const closing of closings) if (closing.status === 'rejected') throw closing.reason;
      sends.report();
    }).finally(() => isWaiting && this.#cluster.close(true));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
