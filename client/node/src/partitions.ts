import type { Paused } from './generated/holdfast/v1/Paused';
import { check, checkInteger } from './checks';

export interface TopicPartition {
  topic: string;
  partition: number;
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`;

export function without(partitions: readonly TopicPartition[], others: readonly TopicPartition[]): TopicPartition[] {
  const keys = new Set(others.map(keyOf));
  return partitions.filter((partition) => !keys.has(keyOf(partition)));
}

/** The partitions that a program has paused. They need not be those of its consumer. */
export class PausedPartitions {
  #isAll = false;
  /** The paused ones. If all are paused: the resumed ones. */
  #exceptions: TopicPartition[] = [];

  get isEmpty(): boolean {
    return !this.#isAll && !this.#exceptions.length;
  }

  /** @param partitions absent: all */
  set(isPaused: boolean, partitions?: readonly TopicPartition[]): void {
    if (partitions === undefined) {
      [this.#isAll, this.#exceptions] = [isPaused, []];
      return;
    }
    check('partitions', partitions, 'array');
    const given = partitions.map((one) => {
      if (typeof one?.topic !== 'string') throw new TypeError('a partition is an object such as { topic, partition }');
      return { topic: one.topic, partition: checkInteger('partition', one.partition, 0) };
    });
    this.#exceptions = [...without(this.#exceptions, given), ...(isPaused === this.#isAll ? [] : given)];
  }

  toApi(owned: TopicPartition[]): Paused {
    if (!this.#isAll) return { partitions: this.#exceptions };
    return this.#exceptions.length ? { partitions: without(owned, this.#exceptions) } : { all: true };
  }
}
