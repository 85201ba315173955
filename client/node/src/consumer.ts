import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ConsumeOpen } from './generated/holdfast/v1/ConsumeOpen';
import type { ConsumeResponse__Output as ConsumeResponse } from './generated/holdfast/v1/ConsumeResponse';
import type { RackPreference } from './generated/holdfast/v1/RackPreference';
import { ConsumerGroupService, fromMillis, RecordService } from './api';
import { check, checkInteger, checkMillis, checkOptions } from './checks';
import type { Cluster } from './cluster';
import { checkItems, closed, fromItem, HoldfastError, type WriteOutcome } from './errors';
import { type Input, INPUTS } from './inputs';
import { raceable } from './iterator';
import { Membership } from './membership';
import { PausedPartitions, type TopicPartition, without } from './partitions';
import { Receiver } from './receiver';
import { RECEIVE_KINDS, type ReceivedRecord, type ReceiveOptions, reportDeleted, type Start, startAt } from './records';
import type { Span } from './sends';
import { Condition, onAbort, type WaitOptions } from './waiting';

export interface ConsumerOptions extends ReceiveOptions {
  /** Where the group starts if this consumer creates it. Default: earliest. */
  start?: Start;
  /** Whether to create a missing group. Default: true. */
  create?: boolean;
  /** If this consumer creates the group: a member whose node has failed keeps its partitions for this long. Default: 10 s. */
  sessionTimeoutMs?: number;
  /** If this consumer creates the group: the least time that a member has to give up a partition. Default: 60 s. */
  rebalanceTimeoutMs?: number;
  /** Most records that the node sends ahead. Default: those of about 2 s. */
  windowRecords?: number;
  /** A member that finishes no record for this long loses its partitions. Default: 5 minutes. */
  processingTimeoutMs?: number;
  /** Runs before the first record of these partitions. The loop awaits all three callbacks between two records. */
  onAssigned?: (partitions: TopicPartition[]) => unknown;
  /** Runs before these partitions move to another member, also at the end. */
  onRevoked?: (partitions: TopicPartition[]) => unknown;
  /** Runs after a failure. Another member may have these partitions already. */
  onLost?: (partitions: TopicPartition[]) => unknown;
}

export interface PartitionLag extends TopicPartition {
  /** The records between the committed offset and the end. */
  lag: number;
  committed?: number;
  end: number;
}

/** The records that the loop is working on. */
interface Unit {
  member: Membership;
  response: ConsumeResponse;
  last: ReceivedRecord;
  begunAt: number;
  span: Span;
  /** Of the transactions that have taken them, if any. */
  outcome?: Promise<WriteOutcome>;
}

const ACKNOWLEDGE_INTERVAL_MS = 100;
const PROCESSING_TIMEOUT_MS = 300_000;

/**
 * A member of a consumer group. A record counts as processed when the loop asks for the next one. An iterator cannot tell
 * `break` from an exception, so after both the group delivers the current record again. To end a loop, call `stop()`.
 */
export class Consumer extends Receiver implements AsyncIterable<ReceivedRecord> {
  readonly #open: ConsumeOpen;
  readonly #paused = new PausedPartitions();
  readonly #changed = new Condition();
  #member?: Membership;
  #unit?: Unit;
  #isReading = false;
  #failure?: Error;
  #acknowledgedAt = 0;
  /** The time of the last unit. After a blocked event loop, its end comes before the failure that it has caused. */
  #lastUnitMs = 0;
  #leaving?: Promise<void>;

  constructor(cluster: Cluster, readonly group: string, private readonly topics: string[], private readonly options: ConsumerOptions) {
    checkOptions(options, {
      start: 'any', create: 'boolean', sessionTimeoutMs: 'any', rebalanceTimeoutMs: 'any', windowRecords: 'any', processingTimeoutMs: 'any',
      onAssigned: 'function', onRevoked: 'function', onLost: 'function', ...RECEIVE_KINDS,
    });
    super(cluster, options.signal);
    const { start, create = true, windowRecords = 0 } = options;
    const timeout = (name: keyof ConsumerOptions) => fromMillis(checkMillis(name, options[name], 1_000));
    const config = { start: startAt(start), sessionTimeout: timeout('sessionTimeoutMs'), rebalanceTimeout: timeout('rebalanceTimeoutMs') };
    this.#open = {
      group, topics, createWith: create ? config : undefined, assignments: true, mayBlock: true,
      windowRecords: checkInteger('windowRecords', windowRecords, 0), processingTimeout: timeout('processingTimeoutMs'),
    };
    onAbort(this.stopped, this.#changed.notify);
    INPUTS.set(this, (outcome) => this.#takeInput(outcome));
  }

  [Symbol.asyncIterator](): AsyncGenerator<ReceivedRecord, void> {
    return raceable(this.#consume(1, (records) => records[0]), this.stop);
  }

  /** Yields several records of one partition at a time. They count as processed together. */
  batches(): AsyncGenerator<ReceivedRecord[], void> {
    return raceable(this.#consume(Infinity, (records) => records), this.stop);
  }

  /** Yields no further record of these partitions, or of any. The consumer keeps them. */
  pause(partitions?: readonly TopicPartition[]): void {
    this.#paused.pause(partitions);
    this.#member?.rewind();
  }

  resume(partitions?: readonly TopicPartition[]): void {
    this.#paused.resume(partitions, this.#member?.owned ?? []);
    this.#member?.rewind();
  }

  /** Moves the group in one partition, or in all. A consumer of one topic needs no `topic`. */
  async seek(to: Start | number, topic?: string, partition?: number, options: WaitOptions = {}): Promise<void> {
    topic ??= this.topics.length === 1 && !this.topics[0].endsWith('*') ? this.topics[0] : undefined;
    check('topic', topic, 'string');
    const target = { topic, partition: partition === undefined ? undefined : checkInteger('partition', partition, 0), to: startAt(to ?? null) };
    let isOver = false;
    await this.cluster.within('seek', options, async () => {
      if (!this.stopped.aborted) void this.#read();
      while (!this.#member && !this.#failure && !this.stopped.aborted) await this.#changed.wait();
      if (this.#failure) throw this.#failure;
      if (this.stopped.aborted || isOver) throw closed('consumer');
      await this.#member!.seek(target);
    }).finally(() => (isOver = true));
  }

  /** Of all partitions of the group. */
  async lag(options: WaitOptions = {}): Promise<PartitionLag[]> {
    const { partitions } = await this.cluster.within('lag', options, (patience) =>
      this.cluster.call(ConsumerGroupService.DescribeConsumerGroup, () => ({ name: this.group }), patience));
    return partitions.map(({ partition, lag, committed, end, error }) => {
      if (error) throw fromItem(error);
      return { topic: partition!.topic, partition: partition!.partition, lag, committed, end };
    });
  }

  /** Reads ahead of the loop, so that a failure does not wait behind records. */
  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const first = (rack?: RackPreference) => ({ open: { ...this.#open, paused: this.#paused.toApi(), rack } });
    this.register();
    try {
      for await (const [response, stream] of this.cluster.stream(RecordService.Consume, first, { signal: this.stopped, onFailure: this.#lose })) {
        if (response.memberId) this.#member = new Membership(stream, response, this.#paused, this.cluster.sends, this.#changed.notify);
        if (!this.#member) continue;
        this.#open.previousMemberId = this.#member.id;
        this.#member.receive(response);
        this.#changed.notify();
      }
    } catch (error) {
      this.#failure = error as Error;
      this.#member?.end(error as HoldfastError);
      this.#changed.notify();
    }
  }

  readonly #lose = async (failure: HoldfastError): Promise<void> => {
    const busyMs = Math.round(Math.max(this.#lastUnitMs, this.#unit ? performance.now() - this.#unit.begunAt : 0));
    this.#lastUnitMs = 0;
    const isSlow = busyMs >= (this.options.processingTimeoutMs ?? PROCESSING_TIMEOUT_MS);
    const remedy = isSlow ? `raise processingTimeoutMs, because a record has taken ${busyMs} ms: ` : '';
    this.cluster.warn(`${remedy}a member of group ${this.group} has lost its partitions, so records can come again`, failure);
    this.#member?.end(failure);
    this.#changed.notify();
    // A loop that hangs must not get partitions again.
    while (this.#member && !this.stopped.aborted) await this.#changed.wait();
  };

  async *#consume<Item>(sizeMax: number, pick: (records: ReceivedRecord[]) => Item): AsyncGenerator<Item, void> {
    const { sends } = this.cluster;
    this.begin();
    void this.#read();
    try {
      while (!this.stopped.aborted) {
        const member = this.#member;
        const response = member?.responses[0];
        if (member?.refusal) break; // the close throws it
        if (member?.failure) await this.#forget(member);
        else if (this.#failure) throw this.#failure;
        else if (member?.assignment) await this.#reassign(member);
        else if (!response || member.isSilent) await this.#changed.wait();
        else if (response.deleted) await member.takeDeletion((deleted) => reportDeleted(deleted, this.options));
        else {
          const records = member.take(sizeMax);
          const unit: Unit = this.#unit = { member, response, last: records[records.length - 1], begunAt: performance.now(), span: sends.begin() };
          yield pick(records);
          sends.end(unit.span);
          [this.#unit, this.#lastUnitMs] = [undefined, member.failure ? 0 : performance.now() - unit.begunAt];
          member.finish(unit.outcome ? await unit.outcome : 'APPLIED', unit.span);
          if (member.responses[0] !== response || performance.now() - this.#acknowledgedAt > ACKNOWLEDGE_INTERVAL_MS) await this.#acknowledge();
        }
      }
    } finally {
      if (this.#unit) sends.end(this.#unit.span);
      await this.close();
    }
  }

  #takeInput(outcome: Promise<WriteOutcome>): Input {
    const unit = this.#unit;
    if (!unit) throw new TypeError('a transaction takes the current records of a consumer: run it inside the loop');
    // A later abort does not undo a commit.
    unit.outcome = unit.outcome?.then((earlier) => (earlier === 'NOT_APPLIED' ? outcome : earlier)) ?? outcome;
    const { member, response: { topic, ownershipEpoch }, last: { partition, offset } } = unit;
    const offsets = [{ ownership: { partition: { topic, partition }, ownershipEpoch }, offset: offset + 1 }];
    // The commit also covers the earlier records.
    const spans = [...member.held.map(({ span }) => span), unit.span];
    return {
      isSpent: () => false,
      confirm: async () => {
        for (const span of spans) await this.cluster.sends.confirm(span);
        if (member.refusal) throw new HoldfastError('OWNERSHIP_LOST', `the consumer ends: ${member.refusal.message}`);
      },
      stage: async (transaction, patience) => {
        const request = () => ({ group: this.group, memberId: member.id, offsets, transaction });
        checkItems(await this.cluster.call(ConsumerGroupService.CommitOffsets, request, patience));
      },
    };
  }

  async #reassign(member: Membership): Promise<void> {
    const assigned = member.assignment!;
    const [revoked, added] = [without(member.owned, assigned), without(assigned, member.owned)];
    member.assignment = undefined;
    member.owned = without(member.owned, revoked);
    await this.#acknowledge();
    if (revoked.length) await this.options.onRevoked?.(revoked);
    if (this.stopped.aborted || member.failure) return;
    member.owned = assigned;
    if (added.length) await this.options.onAssigned?.(added);
    member.answerAssignment();
  }

  async #forget(member: Membership): Promise<void> {
    const lost = member.owned.splice(0);
    if (lost.length) await this.options.onLost?.(lost);
    this.#member = undefined;
    this.#changed.notify();
  }

  async #acknowledge(): Promise<void> {
    void this.#member?.acknowledge();
    this.#acknowledgedAt = performance.now();
    // A loop that never waits for I/O would keep the message from being sent.
    await nextTurn();
  }

  protected finish(): Promise<void> {
    return this.#leaving ??= this.#leave();
  }

  async #leave(): Promise<void> {
    await this.#acknowledge();
    const member = this.#member;
    if (!member) return;
    try {
      const owned = member.owned.splice(0);
      if (owned.length) await this.options[member.stream.failure ? 'onLost' : 'onRevoked']?.(owned);
    } finally {
      await member.acknowledge();
      await member.stream.finish();
      const { failure } = member.stream;
      if (member.processed && failure && !member.failure) this.cluster.warn(`group ${this.group} may deliver processed records again`, failure);
      member.end(closed('consumer'));
    }
    if (member.refusal) throw member.refusal;
  }
}
