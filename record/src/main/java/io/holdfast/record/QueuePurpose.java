package io.holdfast.record;

/** Why a connection declares a queue. Its gateway says that, never its client. The names are stored with its owner. */
public enum QueuePurpose {
    /** The client has asked for a queue. */
    QUEUE,
    /** It holds the messages of a subscription, under a name that other users can compute. They cannot even publish to it. */
    SUBSCRIPTION,
    /** It stands for a temporary topic, whose messages pass {@code amq.direct} with the queue's name as their key. */
    TEMPORARY_TOPIC
}
