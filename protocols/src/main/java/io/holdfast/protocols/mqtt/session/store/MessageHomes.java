package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredAt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The routing with which the outbox of a shard publishes MQTT messages and wills. Any thread. A method may throw its refusal. */
public interface MessageHomes {
    /** The record as a topic stores it, with its subject. A will gets its event time when it is published. */
    Record record(String clientId, Publication publication);

    /**
     * Completes with the topic that stores a message, or with null if none does. Called before each shipment of the message. A refusal that
     * is not temporary drops a message of QoS 2. Most refusals only postpone a will.
     */
    CompletableFuture<@Nullable TopicRow> home(SessionMessage message);

    /** Gives the messages that a partition has just stored some time to reach their bound queues. The future never fails. */
    default CompletableFuture<Void> queued(GroupId partition) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Delivers a message live, after the append. It is repeated after a temporary failure, and by a new leader of the shard.
     *
     * @param at null if no topic has the message. Its offset may be missing
     */
    CompletableFuture<Void> published(SessionMessage message, @Nullable StoredAt at);
}
