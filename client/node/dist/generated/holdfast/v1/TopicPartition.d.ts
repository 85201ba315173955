import type { Long } from '@grpc/proto-loader';
/**
 * A partition of a topic. Partitions are numbered from 0.
 */
export interface TopicPartition {
    'topic'?: (string);
    'partition'?: (number);
    /**
     * Topic.topic_id. Responses always have it. A request with it means this topic
     * and no later one of the same name: once the topic is deleted, the request
     * fails with TOPIC_DELETED. 0: the topic that has the name now.
     */
    'topicId'?: (number | string | Long);
}
/**
 * A partition of a topic. Partitions are numbered from 0.
 */
export interface TopicPartition__Output {
    'topic': (string);
    'partition': (number);
    /**
     * Topic.topic_id. Responses always have it. A request with it means this topic
     * and no later one of the same name: once the topic is deleted, the request
     * fails with TOPIC_DELETED. 0: the topic that has the name now.
     */
    'topicId': (number);
}
