/**
 * What clients of Google Pub/Sub know about a topic besides its settings.
 */
export interface TopicEntry {
    /**
     * The topic is projects/PROJECT/topics/ID. Its own name must be the one that follows
     * from both. They cannot be changed.
     */
    'project'?: (string);
    'id'?: (string);
    /**
     * At most 64. A key has 1 to 63 characters, a value at most 63.
     */
    'labels'?: ({
        [key: string]: string;
    });
    /**
     * These clients see TopicConfig.retain_for, and any subscription can seek back that far.
     */
    'showsRetention'?: (boolean);
    /**
     * Set by DeleteTopic with keep_for_groups, and ignored in requests. The topic has left
     * its project, and is deleted with its last queue group.
     */
    'deleted'?: (boolean);
}
/**
 * What clients of Google Pub/Sub know about a topic besides its settings.
 */
export interface TopicEntry__Output {
    /**
     * The topic is projects/PROJECT/topics/ID. Its own name must be the one that follows
     * from both. They cannot be changed.
     */
    'project': (string);
    'id': (string);
    /**
     * At most 64. A key has 1 to 63 characters, a value at most 63.
     */
    'labels': ({
        [key: string]: string;
    });
    /**
     * These clients see TopicConfig.retain_for, and any subscription can seek back that far.
     */
    'showsRetention': (boolean);
    /**
     * Set by DeleteTopic with keep_for_groups, and ignored in requests. The topic has left
     * its project, and is deleted with its last queue group.
     */
    'deleted': (boolean);
}
