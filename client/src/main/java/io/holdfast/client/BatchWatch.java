package io.holdfast.client;

import io.holdfast.client.RoutingCache.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Watches a producer's batches until they are stored or have failed. Sends batches again if their node no longer answers or leads, and
 * fails those whose delivery timeout is over. Runs on the timer and when routes change.
 */
final class BatchWatch {
    private static final long INTERVAL_MS = 50;
    /** After this time without an answer, the batch is sent elsewhere. The node may be paused or cut off. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ProducerSettings settings;
    private final RecordAccumulator accumulator;
    private final BatchSender sender;
    private final RoutingCache routes;
    private final Object lock;
    private final Runnable routesChanged = this::onRoutes;
    private final ScheduledFuture<?> ticks;

    BatchWatch(
            ProducerSettings settings,
            RecordAccumulator accumulator,
            BatchSender sender,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Object lock) {
        this.settings = settings;
        this.accumulator = accumulator;
        this.sender = sender;
        this.routes = routes;
        this.lock = lock;
        routes.onChange(routesChanged);
        ticks = timer.scheduleWithFixedDelay(this::tick, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    void close() {
        ticks.cancel(false);
        routes.forget(routesChanged);
    }

    void onRoutes() {
        synchronized (lock) {
            accumulator.adoptRoutes();
            leaveDeletedTopics();
            for (PartitionBuffer buffer : accumulator.buffers()) {
                if (buffer.isEmpty()) {
                    continue;
                }
                String leader = routes.leader(buffer.key().topic(), buffer.key().partition());
                if (leader != null && !leader.equals(buffer.leader())) {
                    if (settings.idempotent()) {
                        takeBackUnlessAt(leader, buffer);
                    }
                    buffer.stopBackingOff();
                }
                sender.pump(buffer);
            }
        }
    }

    private void leaveDeletedTopics() {
        for (PartitionBuffer buffer : List.copyOf(accumulator.buffers())) {
            if (!buffer.isEmpty() && isDeleted(buffer.key())) {
                sender.leaveDeletedTopic(buffer);
            }
        }
        accumulator.forget(this::isDeleted);
    }

    private boolean isDeleted(PartitionKey key) {
        return routes.isDeleted(key.topic(), key.topicId());
    }

    /** When another node leads, sends the batches to it. It knows which of them the old leader has stored. */
    private static void takeBackUnlessAt(String leader, PartitionBuffer buffer) {
        for (PendingBatch batch : buffer.queue()) {
            PublishConnection on = batch.sentOn();
            if (on != null && !on.address().equals(leader)) {
                batch.takeBack();
                buffer.recover();
            }
        }
    }

    private void tick() {
        synchronized (lock) {
            long now = System.nanoTime();
            accumulator.trim(now);
            leaveDeletedTopics();
            for (PartitionBuffer buffer : accumulator.buffers()) {
                if (!buffer.isEmpty()) {
                    giveUp(buffer, now);
                }
                if (settings.idempotent()) {
                    takeBackFromSilent(buffer, now);
                }
                sender.pump(buffer);
            }
        }
    }

    /** Fails batches whose delivery timeout is over. If the leader cannot be reached, fails all batches at once. */
    private void giveUp(PartitionBuffer buffer, long now) {
        HoldfastException unreachable =
                routes.unreachableLeader(buffer.key().topic(), buffer.key().partition());
        PendingBatch open = buffer.open();
        if (open != null && (unreachable != null || open.isExpired(now))) {
            accumulator.seal(buffer);
        }
        List<PendingBatch> given = new ArrayList<>();
        for (PendingBatch batch : buffer.queue()) {
            if (unreachable != null || batch.isExpired(now)) {
                given.add(batch);
            }
        }
        for (PendingBatch batch : given) {
            if (batch.takeBack()) {
                buffer.recover();
            }
            accumulator.remove(batch);
            HoldfastException why = unreachable != null
                    ? batch.end(unreachable)
                    : new HoldfastException(
                            ErrorReason.DEADLINE_EXPIRED,
                            batch.outcome(),
                            "allow more time or look at the cluster: not acknowledged within "
                                    + settings.deliveryTimeout());
            sender.tell(sender.failure(batch, why));
        }
    }

    private void takeBackFromSilent(PartitionBuffer buffer, long now) {
        for (PendingBatch batch : buffer.queue()) {
            PublishConnection on = batch.sentOn();
            if (on != null && isSilent(on, batch, now)) {
                routes.doubt(buffer.key().topic(), buffer.key().partition(), on.address());
                batch.takeBack();
                buffer.recover();
                buffer.backOff(0);
            }
        }
    }

    /**
     * A node that answers other batches is busy, and has not lost this one. To send all waiting batches again would only add to its load. A
     * node that answers nothing may be paused.
     */
    private static boolean isSilent(PublishConnection on, PendingBatch batch, long now) {
        return now - Math.max(batch.sentNanos(), on.heardNanos()) > ANSWER_NANOS_MAX;
    }
}
