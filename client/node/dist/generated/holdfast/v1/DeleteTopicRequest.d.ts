import type { Long } from '@grpc/proto-loader';
export interface DeleteTopicRequest {
    'name'?: (string);
    /**
     * Topic.topic_id: if another topic has the name now, the request fails with
     * TOPIC_DELETED. 0: whichever topic has the name.
     */
    'topicId'?: (number | string | Long);
    /**
     * If the topic has queue groups, it only leaves its project: see TopicEntry.deleted.
     */
    'keepForGroups'?: (boolean);
}
export interface DeleteTopicRequest__Output {
    'name': (string);
    /**
     * Topic.topic_id: if another topic has the name now, the request fails with
     * TOPIC_DELETED. 0: whichever topic has the name.
     */
    'topicId': (number);
    /**
     * If the topic has queue groups, it only leaves its project: see TopicEntry.deleted.
     */
    'keepForGroups': (boolean);
}
