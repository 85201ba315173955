/// <reference lib="esnext.disposable" preserve="true" />
import { checkStrings } from './api';
import { Cluster } from './cluster';
import { Consumer, type ConsumerOptions } from './consumer';
import { Producer, type ProducerOptions } from './producer';
import { Reader, type ReaderOptions } from './reader';
import type { ClientOptions } from './settings';
import { Topics } from './topics';
import { Worker, type WorkerOptions } from './worker';

export { HoldfastError, type WriteOutcome } from './errors';
export type { SendResult } from './producer';
export type { Bytes, DeletedRecords, ProducerRecord, ReceivedRecord, Start } from './records';
export type { Topic, TopicConfig } from './topics';
export { type Delivery, type Handler, Reject, Retry } from './worker';
export type { ClientOptions, Consumer, ConsumerOptions, Producer, ProducerOptions, Reader, ReaderOptions, Topics, Worker, WorkerOptions };

/** The client of one cluster. It connects at its first request. Without options, it finds the cluster as the command line does. */
export class Client implements AsyncDisposable {
  readonly topics: Topics;
  readonly #cluster: Cluster;

  constructor(options: ClientOptions | string = {}) {
    this.#cluster = new Cluster(typeof options === 'string' ? { addresses: options } : options);
    this.topics = new Topics(this.#cluster);
  }

  producer(topic: string, options: ProducerOptions = {}): Producer {
    checkStrings({ topic });
    return new Producer(this.#cluster, topic, options);
  }

  reader(topic: string, options: ReaderOptions = {}): Reader {
    checkStrings({ topic });
    return new Reader(this.#cluster, topic, options);
  }

  /** @param topics names, or prefixes that end with `*` */
  consumer(topics: string | readonly string[], group: string, options: ConsumerOptions = {}): Consumer {
    checkStrings({ group });
    return new Consumer(this.#cluster, group, typeof topics === 'string' ? [topics] : [...topics], options);
  }

  worker(topic: string, group: string, options: WorkerOptions = {}): Worker {
    checkStrings({ topic, group });
    return new Worker(this.#cluster, topic, group, options);
  }

  /** Closes the readers, consumers and workers. Then it flushes the producers, which their handlers may have used. */
  async close(): Promise<void> {
    await Promise.all([...this.#cluster.active].filter((part) => !(part instanceof Producer)).map((part) => part.close()));
    await Promise.all([...this.#cluster.active].map((part) => part.close()));
    this.#cluster.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
