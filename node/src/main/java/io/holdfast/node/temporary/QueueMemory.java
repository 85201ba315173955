package io.holdfast.node.temporary;

import io.holdfast.node.config.Setting;
import io.holdfast.node.config.TemporaryLimits;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the heap of all messages in the temporary queues of a node: ready, held, delayed and dead ones. Any thread. */
final class QueueMemory {
    private static final Logger LOG = LoggerFactory.getLogger(QueueMemory.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A queue up to this size can use the reserve. So replies still arrive when other queues have filled the node. */
    private static final long SMALL_QUEUE_BYTES = 64 << 10;
    /** The reserve is this part of the node's limit. */
    private static final int RESERVE_DIVISOR = 8;

    private final TemporaryLimits limits;
    private final QueueClock clock;
    private final TemporaryMetrics metrics;
    private final AtomicLong nodeBytes = new AtomicLong();
    private final AtomicLong nextWarning = new AtomicLong();

    QueueMemory(TemporaryLimits limits, QueueClock clock, TemporaryMetrics metrics) {
        this.limits = limits;
        this.clock = clock;
        this.metrics = metrics;
        metrics.gauge("bytes", nodeBytes::get);
    }

    /** The part of one queue. */
    final class Share {
        private final String queue;
        private final AtomicLong queueBytes = new AtomicLong();

        Share(String queue) {
            this.queue = queue;
        }

        /** One thread at a time. Counts and reports a refusal. */
        boolean take(long bytes) {
            long before = queueBytes.get();
            if (before + bytes > limits.queueBytesMax()) {
                refused(Setting.TEMPORARY_QUEUE_MEMORY);
                return false;
            }
            long reserve = before <= SMALL_QUEUE_BYTES ? 0 : limits.nodeBytesMax() / RESERVE_DIVISOR;
            if (nodeBytes.addAndGet(bytes) > limits.nodeBytesMax() - reserve) {
                nodeBytes.addAndGet(-bytes);
                refused(Setting.TEMPORARY_NODE_MEMORY);
                return false;
            }
            queueBytes.addAndGet(bytes);
            return true;
        }

        private void refused(Setting limit) {
            metrics.refusedForMemory.inc();
            long due = nextWarning.get();
            long now = clock.now();
            if (now >= due && nextWarning.compareAndSet(due, now + WARNING_NANOS)) {
                LOG.warn(
                        "temporary queue '{}' refuses messages: consume them faster, use a durable queue, or raise {}",
                        queue,
                        limit.key());
            }
        }

        void giveBack(long bytes) {
            queueBytes.addAndGet(-bytes);
            nodeBytes.addAndGet(-bytes);
        }

        /** Whether publishers should wait for the consumers: the queue, or a large queue's node, is more than half full. */
        boolean isFilling() {
            long bytes = queueBytes.get();
            return bytes > limits.queueBytesMax() / 2
                    || (bytes > SMALL_QUEUE_BYTES * RESERVE_DIVISOR && nodeBytes.get() > limits.nodeBytesMax() / 2);
        }
    }
}
