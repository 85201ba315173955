package io.holdfast.node.log.producer;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Stores the messages of all sessions of this node in their topics, and bounds the memory of those that wait. Any thread. */
public final class NodeProducer {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final int SMALL_BYTES = 64 << 10;

    final TopicWriter.Resources resources;
    final Counter stored;
    /** Messages that were accepted, but that their topic has refused or not confirmed. */
    final Counter notStored;

    private final Map<Long, TopicWriter> writers = new ConcurrentHashMap<>();
    private final MemoryShare share;
    private final AtomicLong bytes = new AtomicLong();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean isDraining;

    public NodeProducer(NodeContext node, NodeBatchSender sender, Timer timer) {
        this(
                new TopicWriter.Resources(
                        id -> node.state().image().topic(id),
                        sender,
                        node.config().limits(),
                        node.executor(),
                        timer),
                node.memory().share(MemoryUse.WRITES),
                node.metrics().registry());
    }

    NodeProducer(TopicWriter.Resources resources, MemoryShare share, MetricRegistry metrics) {
        this.resources = resources;
        this.share = share.limitTo(resources.limits().nodeBytesInFlightMax());
        stored = metrics.counter("holdfast.router.stored");
        notStored = metrics.counter("holdfast.router.not.stored");
        metrics.register("holdfast.router.unstored.bytes", (Gauge<Long>) bytes::get);
    }

    /**
     * Takes the memory for a message. The caller then calls {@link #add}, and {@link #release} after the result.
     *
     * @param canWait whether the caller tries again. Its large messages leave room for callers that would lose theirs
     * @throws Refusal if the node stops, or has no memory left
     */
    void reserve(int messageBytes, boolean canWait) {
        // Counted first, so that a drain either sees the message or refuses it.
        long before = bytes.getAndAdd(messageBytes);
        boolean hasRoom = canWait && messageBytes > SMALL_BYTES
                ? before == 0 || (share.available() > 0 && before < share.bytesMax() / 8 * 5)
                : before < share.bytesMax();
        share.take(messageBytes);
        if (isDraining) {
            release(messageBytes);
            throw Refusal.stopping();
        }
        if (!hasRoom) {
            share.askForMore();
            release(messageBytes);
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "publish more slowly: the node has " + before + " bytes of messages that are not stored yet",
                    RETRY_AFTER);
        }
    }

    void add(TopicRow home, PendingRecord... messages) {
        TopicWriter writer = writers.get(home.getTopicId());
        if (writer == null) {
            writer = writers.computeIfAbsent(home.getTopicId(), id -> new TopicWriter(home, resources));
        }
        writer.add(messages);
    }

    void release(int messageBytes) {
        share.release(messageBytes);
        if (bytes.addAndGet(-messageBytes) == 0 && isDraining) {
            drained.complete(null);
        }
    }

    /** Whether sessions should wait for their messages. The rest of the memory is for those that they send before they notice. */
    boolean isCrowded() {
        return bytes.get() > share.available() / 3;
    }

    public long bytes() {
        return bytes.get();
    }

    /** The writer of a deleted topic still reports its messages. */
    public void forgetDeletedTopics() {
        writers.keySet().removeIf(id -> resources.topics().apply(id) == null);
    }

    /** Refuses further messages. Completes when the earlier ones have their results. */
    public CompletableFuture<Void> drain() {
        isDraining = true;
        release(0);
        return drained;
    }
}
