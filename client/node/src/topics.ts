import type { Topic__Output as Topic } from './generated/holdfast/v1/Topic';
import type { TopicConfig } from './generated/holdfast/v1/TopicConfig';
import { checkMessage, TopicService } from './api';
import { check, checkInteger, checkOptions } from './checks';
import type { Cluster } from './cluster';
import { hasReason } from './errors';

export type { Topic, TopicConfig };

/** Creates, changes and deletes topics. */
export class Topics {
  constructor(private readonly cluster: Cluster) {}

  async create(name: string, config: TopicConfig = {}): Promise<Topic> {
    check('name', name, 'string');
    checkMessage('TopicConfig', config);
    return (await this.cluster.call(TopicService.CreateTopic, () => ({ name, config }))).topic!;
  }

  /** Creates the topic if it is missing. An existing topic keeps its settings. */
  async ensure(name: string, config: TopicConfig = {}): Promise<Topic> {
    checkMessage('TopicConfig', config);
    return await this.get(name).catch(ignore('TOPIC_NOT_FOUND')) ?? await this.create(name, config).catch(ignore('TOPIC_EXISTS')) ?? this.get(name);
  }

  async get(name: string): Promise<Topic> {
    check('name', name, 'string');
    return (await this.cluster.call(TopicService.GetTopic, () => ({ name, linearizable: true }))).topic!;
  }

  async list(prefix = ''): Promise<Topic[]> {
    check('prefix', prefix, 'string');
    const topics: Topic[] = [];
    let pageToken = '';
    do {
      const page = await this.cluster.call(TopicService.ListTopics, () => ({ prefix, pageToken, linearizable: true }));
      topics.push(...page.topics);
      pageToken = page.nextPageToken;
    } while (pageToken);
    return topics;
  }

  /**
   * Changes the given settings, all or none. Null restores a default.
   * `moveKeys` accepts that new partitions move most keys, which then lose their order.
   */
  async update(name: string, config: TopicConfig, options: { moveKeys?: boolean } = {}): Promise<Topic> {
    check('name', name, 'string');
    checkOptions(options, { moveKeys: 'boolean' });
    checkMessage('TopicConfig', config);
    const paths = Object.entries(config).flatMap(([key, value]) => (value === undefined ? [] : key.replace(/[A-Z]/g, '_$&').toLowerCase()));
    return (await this.cluster.call(TopicService.UpdateTopic, () => ({ name, config, updateMask: { paths }, moveKeys: options.moveKeys }))).topic!;
  }

  /** Deletes the records of a partition before an offset. */
  async trim(topic: string, partition: number, beforeOffset: number): Promise<void> {
    check('topic', topic, 'string');
    checkInteger('partition', partition, 0);
    checkInteger('beforeOffset', beforeOffset, 0, Number.MAX_SAFE_INTEGER);
    await this.cluster.call(TopicService.TrimTopic, () => ({ partition: { topic, partition }, beforeOffset }));
  }

  async delete(name: string): Promise<void> {
    // With the id, a retry cannot delete a new topic of the same name.
    const { topicId } = await this.get(name);
    await this.cluster.call(TopicService.DeleteTopic, () => ({ name, topicId })).catch(ignore('TOPIC_NOT_FOUND', 'TOPIC_DELETED'));
  }
}

const ignore = (...reasons: string[]) => (error: unknown): undefined => {
  if (!hasReason(error, ...reasons)) throw error;
};
