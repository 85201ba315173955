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
  #partitions: TopicPartition[] = [];

  /** @param partitions absent: all, also later ones */
  pause(partitions?: readonly TopicPartition[]): void {
    const given = partitions === undefined ? [] : checked(partitions);
    this.#isAll ||= partitions === undefined;
    this.#partitions = [...without(this.#partitions, given), ...given];
  }

  /** If all are paused and some are resumed, the other `owned` ones stay paused, but later ones do not. */
  resume(partitions: readonly TopicPartition[] | undefined, owned: readonly TopicPartition[]): void {
    const given = partitions === undefined ? undefined : checked(partitions);
    if (given?.length === 0) return;
    if (this.#isAll) this.pause(owned);
    [this.#isAll, this.#partitions] = [false, given ? without(this.#partitions, given) : []];
  }

  toApi(): Paused {
    return this.#isAll ? { all: true } : { partitions: this.#partitions };
  }
}

function checked(partitions: readonly TopicPartition[]): TopicPartition[] {
  check('partitions', partitions, 'array');
  return partitions.map((one) => {
    if (typeof one?.topic !== 'string') throw new TypeError('a partition is an object such as { topic, partition }');
    return { topic: one.topic, partition: checkInteger('partition', one.partition, 0) };
  });
}
