package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * A queue that exchanges can route to.
 *
 * @param id distinguishes the queue from earlier and later ones with the same name
 * @param topic has its messages; null for a temporary queue
 * @param group the queue group of the topic that has its progress; null for a temporary queue
 * @param ownsTopic whether the topic is deleted with the queue. False if the topic was there first
 * @param node has the messages of a temporary queue in its memory; 0 for other queues
 * @param counts null if they were not asked for, or if the node that knows them did not answer
 */
public record DeclaredQueue(
        QueueDeclaration declaration,
        long id,
        @Nullable String topic,
        @Nullable String group,
        boolean ownsTopic,
        int node,
        @Nullable Counts counts) {

    /**
     * @param ready messages that wait for a consumer
     * @param held messages that consumers have got, and not settled
     */
    public record Counts(long ready, long held, int consumers) {}
}
