import type { TopicConfig as _holdfast_v1_TopicConfig, TopicConfig__Output as _holdfast_v1_TopicConfig__Output } from '../../holdfast/v1/TopicConfig';
import type { TopicEntry as _holdfast_v1_TopicEntry, TopicEntry__Output as _holdfast_v1_TopicEntry__Output } from '../../holdfast/v1/TopicEntry';
import type { Mirror as _holdfast_v1_Mirror, Mirror__Output as _holdfast_v1_Mirror__Output } from '../../holdfast/v1/Mirror';
import type { MirrorProgress as _holdfast_v1_MirrorProgress, MirrorProgress__Output as _holdfast_v1_MirrorProgress__Output } from '../../holdfast/v1/MirrorProgress';
import type { Long } from '@grpc/proto-loader';
export interface Topic {
    'name'?: (string);
    'topicId'?: (number | string | Long);
    'config'?: (_holdfast_v1_TopicConfig | null);
    /**
     * The topic holds the dead letters of a queue group.
     */
    'deadLetters'?: (boolean);
    /**
     * Rises with each change of the settings or of the number of partitions.
     */
    'version'?: (number | string | Long);
    /**
     * Present if a client of Google Pub/Sub has created or changed the topic.
     */
    'entry'?: (_holdfast_v1_TopicEntry | null);
    /**
     * In lists and in GetTopic: the name that clients of another protocol gave, if it differs.
     */
    'displayName'?: (string);
    /**
     * Present if the topic is or was read-only. See MirrorService.
     */
    'mirror'?: (_holdfast_v1_Mirror | null);
    /**
     * In GetTopic and ListTopics, while the topic follows a source.
     */
    'mirrorProgress'?: (_holdfast_v1_MirrorProgress | null);
}
export interface Topic__Output {
    'name': (string);
    'topicId': (number);
    'config': (_holdfast_v1_TopicConfig__Output | null);
    /**
     * The topic holds the dead letters of a queue group.
     */
    'deadLetters': (boolean);
    /**
     * Rises with each change of the settings or of the number of partitions.
     */
    'version': (number);
    /**
     * Present if a client of Google Pub/Sub has created or changed the topic.
     */
    'entry': (_holdfast_v1_TopicEntry__Output | null);
    /**
     * In lists and in GetTopic: the name that clients of another protocol gave, if it differs.
     */
    'displayName': (string);
    /**
     * Present if the topic is or was read-only. See MirrorService.
     */
    'mirror': (_holdfast_v1_Mirror__Output | null);
    /**
     * In GetTopic and ListTopics, while the topic follows a source.
     */
    'mirrorProgress': (_holdfast_v1_MirrorProgress__Output | null);
}
