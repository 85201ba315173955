package io.holdfast.protocols.queues.temporary;

import com.google.common.collect.MapMaker;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.config.Setting;
import io.holdfast.node.config.TemporaryLimits;
import io.holdfast.node.subject.live.FanoutMemory;
import io.holdfast.node.subject.live.ReferenceCounts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the heap of all messages in the temporary AMQP and STOMP queues of a node: ready, held, delayed and dead ones. A large message
 * counts in each of its queues, but once for the node. Any thread.
 *
 * <p>The last eighth of the node's memory is a reserve. Small queues can use half of it, and almost empty ones three quarters. A tenant, which
 * is a user in a namespace, can use it while it has less than remains free.
 */
final class QueueMemory {
    private static final Logger LOG = LoggerFactory.getLogger(QueueMemory.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A queue up to this size can use the reserve. So replies still arrive when other queues have filled the node. */
    private static final long SMALL_QUEUE_BYTES = 64 << 10;

    private static final long ALMOST_EMPTY_BYTES = 4 << 10;
    /** The reserve is this part of the node's limit. */
    private static final int RESERVE_DIVISOR = 8;

    private final TemporaryLimits limits;
    private final QueueClock clock;
    private final TemporaryMetrics metrics;
    private final FanoutMemory node;
    private final Map<List<String>, Tenant> tenants =
            new MapMaker().weakValues().makeMap();
    private final AtomicLong nextWarning = new AtomicLong();

    QueueMemory(TemporaryLimits limits, MemoryShare share, QueueClock clock, TemporaryMetrics metrics) {

        this.limits = limits;
        this.clock = clock;
        this.metrics = metrics;
        node = new FanoutMemory(share.limitTo(limits.nodeBytesMax()), clock::now);
        metrics.gauge("bytes", node::used);
    }

    /** Counts for one tenant, and for the node. */
    private final class Tenant {
        private final AtomicLong bytes = new AtomicLong();
        private final ReferenceCounts contents = new ReferenceCounts();

        void take(QueuedMessage entry) {
            long own = entry.isLarge() ? QueuedMessage.MESSAGE_BYTES : entry.bytes;
            bytes.addAndGet(own);
            node.take(own);
            if (entry.isLarge()) {
                bytes.addAndGet(contents.add(entry.message) ? entry.contentBytes() : 0);
                node.take(entry.message, entry.contentBytes());
            }
        }

        void release(QueuedMessage entry) {
            release(entry.isLarge() ? QueuedMessage.MESSAGE_BYTES : entry.bytes);
            if (entry.isLarge()) {
                bytes.addAndGet(contents.remove(entry.message) ? -entry.contentBytes() : 0);
                node.release(entry.message, entry.contentBytes());
            }
        }

        void release(long own) {
            bytes.addAndGet(-own);
            node.release(own);
        }
    }

    /** The part of one queue. */
    final class Share {
        private final String queue;
        private final Tenant tenant;
        private final AtomicLong queueBytes = new AtomicLong();
        private final AtomicLong keptBytes = new AtomicLong();

        Share(String namespace, String user, String queue) {
            this.queue = queue;
            tenant = tenants.computeIfAbsent(List.of(namespace, user), first -> new Tenant());
        }

        /**
         * One thread at a time. Counts and reports a refusal.
         *
         * @param mayExceed whether only the limit of the node applies
         */
        boolean take(QueuedMessage entry, boolean mayExceed) {
            if (!mayExceed && excess(entry) > 0) {
                refused(Setting.TEMPORARY_QUEUE_MEMORY);
                return false;
            }
            node.growIfFilling();
            if (!fitsNode(entry)) {
                refused(Setting.TEMPORARY_NODE_MEMORY);
                return false;
            }
            tenant.take(entry);
            queueBytes.addAndGet(entry.bytes);
            keptBytes.addAndGet(entry.isKept ? entry.bytes : 0);
            return true;
        }

        /** By how many bytes the entry would exceed the limit of the queue. */
        long excess(QueuedMessage entry) {
            return queueBytes.get() + entry.bytes - limits.queueBytesMax();
        }

        /** A kept message may exceed the limit of the queue when its subscriber is no longer stuck. */
        boolean neverFits(QueuedMessage entry) {
            return entry.bytes > limits.nodeBytesMax() || (!entry.isKept && entry.bytes > limits.queueBytesMax());
        }

        private boolean fitsNode(QueuedMessage entry) {
            long used = node.used();
            if (used == 0) {
                return entry.bytes <= limits.nodeBytesMax();
            }
            long added = entry.isLarge() && node.holders(entry.message) > 0 ? QueuedMessage.MESSAGE_BYTES : entry.bytes;
            long capacity = node.capacity();
            long reserve = capacity / RESERVE_DIVISOR;
            long before = queueBytes.get();
            long keptFree = before + added <= ALMOST_EMPTY_BYTES
                    ? reserve / 4
                    : before <= SMALL_QUEUE_BYTES ? reserve / 2 : reserve;
            return capacity - used - added >= Math.min(keptFree, tenant.bytes.get() + added);
        }

        private void refused(Setting limit) {
            metrics.refusedForMemory.inc();
            long due = nextWarning.get();
            long now = clock.now();
            if (now >= due && nextWarning.compareAndSet(due, now + WARNING_NANOS)) {
                LOG.warn(
                        "temporary queue '{}' refuses or drops messages: consume them faster, use a durable queue, or raise {}",
                        queue,
                        limit.key());
            }
        }

        void giveBack(QueuedMessage entry) {
            queueBytes.addAndGet(-entry.bytes);
            keptBytes.addAndGet(entry.isKept ? -entry.bytes : 0);
            tenant.release(entry);
        }

        /** At the end of the queue, for entries that are not large. */
        void giveBack(long bytes) {
            queueBytes.addAndGet(-bytes);
            tenant.release(bytes);
        }

        /** The entry counts for the node until then, even if it leaves the queue. */
        void keepUntil(QueuedMessage entry, CompletableFuture<Void> end) {
            tenant.take(entry);
            end.thenRun(() -> tenant.release(entry));
        }

        /** Whether publishers should wait for the consumers: the queue, or a large queue's node, is more than half full. */
        boolean isFilling() {
            return exceeds(queueBytes.get(), 2);
        }

        /** The same for three quarters, with messages that the queue cannot evict. */
        boolean isFillingWithKept() {
            return exceeds(keptBytes.get(), 3);
        }

        private boolean exceeds(long bytes, int quarters) {
            return bytes > limits.queueBytesMax() / 4 * quarters
                    || (bytes > SMALL_QUEUE_BYTES * RESERVE_DIVISOR && node.used() > node.capacity() / 4 * quarters);
        }
    }
}
