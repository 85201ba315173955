/**
 * An exchange that gets the dead letters of a group, at least once and in order. If it
 * routes a letter nowhere, or one of its queues refuses it, the letter goes to the
 * dead-letter topic.
 *
 * A letter skips each queue that it has left since a client last published or rejected
 * it, and a subject whose home has a group with a dead-letter exchange, so that it cannot
 * circle. On a secured cluster, it reaches a subject only through amq.topic itself, with
 * the permission of its queue's owner, and not if the subject is the name of a topic.
 */
export interface DeadLetterExchange {
    /**
     * Empty: "/".
     */
    'namespace'?: (string);
    /**
     * Empty: the default exchange, whose routing keys are the names of queues.
     */
    'exchange'?: (string);
    /**
     * Absent: each message keeps its own.
     */
    'routingKey'?: (string);
    /**
     * The name of the queue in the header x-death. Empty: that of the topic.
     */
    'queue'?: (string);
    '_routingKey'?: "routingKey";
}
/**
 * An exchange that gets the dead letters of a group, at least once and in order. If it
 * routes a letter nowhere, or one of its queues refuses it, the letter goes to the
 * dead-letter topic.
 *
 * A letter skips each queue that it has left since a client last published or rejected
 * it, and a subject whose home has a group with a dead-letter exchange, so that it cannot
 * circle. On a secured cluster, it reaches a subject only through amq.topic itself, with
 * the permission of its queue's owner, and not if the subject is the name of a topic.
 */
export interface DeadLetterExchange__Output {
    /**
     * Empty: "/".
     */
    'namespace': (string);
    /**
     * Empty: the default exchange, whose routing keys are the names of queues.
     */
    'exchange': (string);
    /**
     * Absent: each message keeps its own.
     */
    'routingKey'?: (string);
    /**
     * The name of the queue in the header x-death. Empty: that of the topic.
     */
    'queue': (string);
}
