package io.holdfast.protocols.nsq;

import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.CommandConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Stores the messages of one connection in their order. Those that arrive during a write share the next one. On the event loop. */
final class NsqPublisher {
    private static final int MESSAGE_BYTES = 100;
    private static final int BATCH_BYTES = 256 << 10;
    private static final int COUNTED_TOPICS_MAX = 16;

    private final CommandConnection connection;
    private final NsqTopics topics;
    private final Map<String, Long> published = new HashMap<>();
    private CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);

    /** Null if the last write has begun. */
    private @Nullable Batch open;

    private long openBytes;

    private record Batch(String topic, long delayMs, List<ByteString> messages) {}

    NsqPublisher(CommandConnection connection, NsqTopics topics) {
        this.connection = connection;
        this.topics = topics;
    }

    /** After a failure, all later messages fail too. */
    CompletableFuture<Void> publish(String topic, List<ByteString> messages, long delayMs) {
        long bytes =
                messages.stream().mapToLong(body -> MESSAGE_BYTES + body.size()).sum();
        Batch batch = open;
        if (batch == null
                || !batch.topic.equals(topic)
                || batch.delayMs != delayMs
                || openBytes + bytes > BATCH_BYTES) {
            batch = begin(topic, delayMs);
        }
        if (published.size() < COUNTED_TOPICS_MAX || published.containsKey(topic)) {
            published.merge(topic, (long) messages.size(), Long::sum);
        }
        batch.messages.addAll(messages);
        openBytes += bytes;
        connection.holdUntil(stored, bytes);
        return stored;
    }

    private Batch begin(String topic, long delayMs) {
        if (open != null) {
            connection.pauseUntil(stored);
        }
        Batch batch = new Batch(topic, delayMs, new ArrayList<>());
        open = batch;
        openBytes = 0;
        stored = stored.thenComposeAsync(
                ok -> {
                    open = open == batch ? null : open;
                    return topics.publish(connection.context(), topic, batch.messages, delayMs);
                },
                connection.loop());
        return batch;
    }

    /** How many messages the client has sent to each of its first topics. */
    Map<String, Long> published() {
        return Map.copyOf(published);
    }
}
