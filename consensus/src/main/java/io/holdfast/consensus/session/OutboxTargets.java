package io.holdfast.consensus.session;

import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The topics and subscribers to which the outbox of MQTT sessions publishes. Any thread. No method throws; futures fail with a refusal. */
public interface OutboxTargets {
    /** Completes with the topic that stores a message, or with null if none does. */
    CompletableFuture<@Nullable TopicRow> home(SessionMessage message);

    /** Tries once, for a few seconds. The request names its topic only by the id. Completes with a result for each record. */
    CompletableFuture<List<PublishResult>> append(PublishRequest batch);

    /** Completes with whether the partition has stored this batch. */
    CompletableFuture<Boolean> isStored(PublishRequest batch);

    /**
     * Does what follows the append. A new leader may repeat the call.
     *
     * @param topicId 0 if no topic has the message
     */
    CompletableFuture<Void> published(SessionMessage message, long topicId, PublishResult result);
}
