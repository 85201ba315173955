import type { SubscribeRequest } from './generated/holdfast/v1/SubscribeRequest';
import { Subscribe, type SubscribeResponse } from './api';
import { checkOptions } from './checks';
import type { Cluster } from './cluster';
import { hasUnread, raceable } from './iterator';
import { Message, type Publisher } from './publisher';
import { Receiver } from './receiver';
import { type DeletedRecords, type Start, startAt } from './records';
import type { Stream } from './stream';
import { onAbort } from './waiting';

/** Messages that a subscription has not got. After a reconnect, their number is not known. */
export type Missed = { kind: 'dropped'; count: number } | { kind: 'reconnected' } | ({ kind: 'deleted' } & DeletedRecords);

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
export class Subscription extends Receiver implements AsyncIterable<Message> {
  readonly #request: SubscribeRequest;
  #responses!: AsyncGenerator<[SubscribeResponse, Stream<SubscribeRequest, SubscribeResponse>], void>;
  #response?: SubscribeResponse;
  #stream?: { cancel(): void };
  #position?: string;
  #positionBeforeLast?: string;
  #iterator?: object;

  private constructor(cluster: Cluster, private readonly publisher: Publisher, subjects: string[], private readonly options: SubscribeOptions) {
    checkOptions(options, {
      group: 'string', live: 'boolean', start: 'any', lastValues: 'boolean', after: 'string', onMissed: 'function', timeoutMs: 'any', signal: 'AbortSignal',
    });
    super(cluster, options.signal);
    const { group, live, start, lastValues, after } = options;
    if (typeof start === 'number') throw new TypeError("start must be 'earliest', 'latest' or a Date");
    if (start !== undefined && lastValues) throw new TypeError('give start or lastValues, not both');
    this.#request = { subjects, group, live, messagePositions: true };
    this.#position = after || undefined;
  }

  /** @internal */
  static async open(cluster: Cluster, publisher: Publisher, subjects: string[], options: SubscribeOptions): Promise<Subscription> {
    const subscription = new Subscription(cluster, publisher, subjects, options);
    const { timeoutMs, signal } = options;
    await cluster.within('subscribe', { timeoutMs, signal }, ({ deadline }) => subscription.#open(deadline)).catch(async (error) => {
      await subscription.close();
      throw error;
    });
    return subscription;
  }

  /** Covers the stored messages that the loop has got. Save it for the option `after`. */
  get position(): string | undefined {
    return this.#iterator && hasUnread(this.#iterator) ? this.#positionBeforeLast : this.#position;
  }

  [Symbol.asyncIterator](): AsyncGenerator<Message, void> {
    const iterator = raceable(this.#read(), this.stop, this.#take);
    this.#iterator ??= iterator;
    return iterator;
  }

  async #open(deadline: number): Promise<void> {
    const { start, lastValues } = this.options;
    const begin = lastValues ? { lastValues } : start === undefined ? {} : { start: startAt(start) };
    const request = () => ({ ...this.#request, ...(this.#position ? { after: this.#position } : begin) });
    this.register();
    this.#responses = this.cluster.stream(Subscribe, request, { signal: this.stopped, deadline });
    await this.#receive();
    // A subscription that is stopped before its loop must not keep the process alive.
    onAbort(this.stopped, () => {
      this.finish();
      this.end();
    });
  }

  async #receive(): Promise<void> {
    const { done, value } = await this.#responses.next();
    if (done) return this.stop();
    const [response, stream] = value;
    if (this.#stream && stream !== this.#stream) this.#report({ kind: 'reconnected' }, 'has reconnected, and may have missed live messages');
    this.#stream = stream;
    this.#reportGaps(response);
    this.#response = response;
    if (!response.hasMessages) this.#take();
  }

  async *#read(): AsyncGenerator<Message, void> {
    this.begin();
    try {
      while (!this.stopped.aborted) {
        const message = this.#take();
        if (message) yield message;
        else await this.#receive();
      }
    } finally {
      await this.close();
    }
  }

  readonly #take = (): Message | undefined => {
    if (this.stopped.aborted) return undefined;
    const message = this.#response?.nextMessage();
    if (message) this.#positionBeforeLast = this.#position;
    this.#position = (message ?? this.#response)?.position || this.#position;
    return message && new Message(this.publisher, message.record!, message.stored, message.lastValue);
  };

  #reportGaps({ dropped, missed }: SubscribeResponse): void {
    if (dropped) this.#report({ kind: 'dropped', count: dropped }, `is too slow, and has missed ${dropped} live messages`);
    for (const { partition: place, fromOffset, untilOffset } of missed) {
      const { topic, partition } = place!;
      this.#report({ kind: 'deleted', topic, partition, fromOffset, untilOffset },
        `has missed the offsets ${fromOffset} to ${untilOffset - 1} of ${topic}/${partition}, which were deleted`);
    }
  }

  #report(missed: Missed, message: string): void {
    if (this.options.onMissed) this.options.onMissed(missed);
    else this.cluster.warn(`the subscription to ${this.#request.subjects!.join(', ')} ${message}`);
  }

  protected finish(): void {
    this.#stream?.cancel();
  }
}
