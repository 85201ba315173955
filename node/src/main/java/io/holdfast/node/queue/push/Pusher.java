package io.holdfast.node.queue.push;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.internal.v1.AcquireRequest;
import io.holdfast.internal.v1.AcquireResponse;
import io.holdfast.internal.v1.AwaitRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.Settlement;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes the records of one queue group to its HTTP endpoint, as this node's member of the group. It leases only records that it can send at
 * once, and settles each by its answer. The group keeps order and counts failures, as for any member, so a pusher stores nothing. Push thread
 * only.
 */
final class Pusher {
    /** How long open requests may continue after {@link #stop}. */
    static final long STOP_MS = 2000;

    private static final Logger LOG = LoggerFactory.getLogger(Pusher.class);
    private static final long BYTES_MAX = 4 << 20;

    private static final long AWAIT_MS = 5000;
    /** A wait can end at once although there is nothing to lease, for example during an election. */
    private static final long IN_VAIN_PAUSE_MS = 50;
    /** A lease outlasts its request by this time, so that a timeout is settled with its reason. */
    private static final long SETTLE_MS = 5000;

    /** What the pushers of a node share. */
    record Parts(
            NodeContext node,
            PushedQueues queues,
            EventLoop loop,
            PushCalls calls,
            PushBudget budget,
            LargeMessageLimiter encodings,
            PushMetrics metrics) {}

    private final Parts parts;
    private final String member;
    private final PushRate rate = new PushRate();
    private final Runnable proceed = this::proceed;
    private final Set<CompletableFuture<PushResult>> requests = new HashSet<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private GroupRow group;
    private List<Integer> partitions = List.of();
    private CompletableFuture<?> wait = CompletableFuture.completedFuture(null);
    private @Nullable Future<?> pause;
    /** Whether it acquires records, or waits for some. */
    private boolean isAsking;

    private boolean wasEmpty;
    private boolean isStopping;
    private int leased;
    private long leasedBytes;

    /** Of a record that was too large for the last acquire. */
    private long neededBytes;

    Pusher(Parts parts, GroupRow group) {
        this.parts = parts;
        this.group = group;
        member = "push@node-" + parts.node.state().nodeId();
    }

    /** Whether the group exists, and still has the push setting of this pusher. */
    boolean serves(@Nullable GroupRow current) {
        return current != null
                && current.getConfig().getPush().equals(group.getConfig().getPush());
    }

    /** @param led the partitions that this node leads */
    void update(GroupRow current, List<Integer> led) {
        if (current.getVersion() != group.getVersion() || !led.equals(partitions)) {
            group = current;
            partitions = led;
            wait.cancel(false);
        }
        proceed();
    }

    /** Reads the metadata, because {@link #update} comes a moment after a change. */
    private boolean maySend() {
        GroupRow current = parts.node.state().image().groups().get(group.getGroupId());
        return !isStopping
                && current != null
                && serves(current)
                && !current.getConfig().getPaused()
                && !Mirrors.pauses(parts.node.state().image(), current)
                && !current.getEntry().getDetached();
    }

    private void proceed() {
        if (isStopping && !isAsking && leased == 0) {
            stopped.complete(null);
        }
        if (isAsking || partitions.isEmpty() || leased >= rate.requests() || leasedBytes >= BYTES_MAX || !maySend()) {
            return;
        }
        long pauseNanos = rate.pauseNanos(System.nanoTime());
        int room = parts.budget.room(leased > 0);
        if (pauseNanos > 0) {
            if (pause != null) {
                pause.cancel(false);
            }
            pause = parts.loop.schedule(proceed, pauseNanos, TimeUnit.NANOSECONDS);
        } else if (room == 0) {
            parts.budget.whenFreed(proceed);
        } else {
            acquire(Math.min(room, rate.requests() - leased));
        }
    }

    private void acquire(int records) {
        long reserved = parts.budget.reserve(neededBytes);
        if (reserved == 0) {
            parts.budget.whenFreed(proceed);
            return;
        }
        isAsking = true;
        parts.budget.take(records, 0);
        AcquireRequest request = AcquireRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .addAllPartitions(partitions)
                .setMember(member)
                .setRecordsMax(records)
                .setCredit(records / partitions.size())
                .setBytesMax(Math.min(reserved, PushBudget.ACQUIRE_BYTES))
                .setRecordBytesMax(reserved)
                .setLeaseMs(leaseMs() + SETTLE_MS)
                .build();
        parts.queues
                .acquire(request)
                .whenCompleteAsync(
                        (response, failure) -> {
                            List<Delivery> deliveries = failure == null ? response.getDeliveriesList() : List.of();
                            deliveries.forEach(this::deliver);
                            parts.budget.free(records, reserved);
                            neededBytes = failure == null ? neededBytes(response) : 0;
                            if (deliveries.isEmpty() && neededBytes == 0) {
                                parts.loop.schedule(
                                        this::await, wasEmpty ? IN_VAIN_PAUSE_MS : 0, TimeUnit.MILLISECONDS);
                            } else {
                                askAgain();
                            }
                            wasEmpty = deliveries.isEmpty();
                        },
                        parts.loop);
    }

    private static long neededBytes(AcquireResponse response) {
        return response.getFailuresList().stream()
                .mapToLong(failure -> AcquireTerms.neededBytes(Errors.refusal(failure.getError())))
                .max()
                .orElse(0);
    }

    private long leaseMs() {
        return Durations.toMillis(group.getConfig().getLease());
    }

    /** Reads no records, so an idle group needs no budget. */
    private void await() {
        if (partitions.isEmpty() || !maySend()) {
            askAgain();
            return;
        }
        wait = parts.queues.await(AwaitRequest.newBuilder()
                .setGroupId(group.getGroupId())
                .addAllPartitions(partitions)
                .setMember(member)
                .setCredit(Math.max(0, rate.requests() - leased) / partitions.size())
                .setLeaseMs(leaseMs() + SETTLE_MS)
                .setWaitMs(AWAIT_MS)
                .build());
        wait.whenCompleteAsync((ready, cancelled) -> askAgain(), parts.loop);
    }

    private void askAgain() {
        isAsking = false;
        proceed();
    }

    private void deliver(Delivery delivery) {
        GroupRow of = group;
        int bytes = delivery.getSerializedSize();
        long encodedBytes = bytes / 3 * 4L; // as Base64
        Delivery lease = delivery.toBuilder().clearRecord().build();
        leased++;
        leasedBytes += bytes;
        parts.budget.take(1, encodedBytes);
        parts.encodings
                .run(
                        bytes,
                        () -> CompletableFuture.supplyAsync(() -> new PushRequest(of, delivery), parts.node.executor()))
                .thenComposeAsync(request -> send(request, lease), parts.loop)
                .thenCompose(answer -> parts.queues.settle(of, settlement(of.getConfig(), lease, answer)))
                .whenCompleteAsync(
                        (settled, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "a record of group {} of topic {} waits for the end of its lease",
                                        of.getName(),
                                        of.getTopic(),
                                        failure);
                            }
                            leased--;
                            leasedBytes -= bytes;
                            parts.budget.free(1, encodedBytes);
                            proceed();
                        },
                        parts.loop);
    }

    private CompletableFuture<PushResult> send(PushRequest request, Delivery delivery) {
        if (!maySend()) {
            return CompletableFuture.completedFuture(PushResult.ABORTED);
        }
        long grantedMs = Durations.toMillis(delivery.getLease()); // lease_total_max may have cut it
        long timeoutMs = Math.min(leaseMs(), grantedMs - Math.min(SETTLE_MS, grantedMs / 5));
        long started = System.nanoTime();
        CompletableFuture<PushResult> open = parts.calls.post(request, timeoutMs);
        requests.add(open);
        parts.metrics.open.incrementAndGet();
        return open.thenApply(answer -> {
            requests.remove(open);
            parts.metrics.open.decrementAndGet();
            if (!answer.equals(PushResult.ABORTED)) {
                long now = System.nanoTime();
                parts.metrics.ended(answer, now - started);
                rate.ended(answer, delivery.getFailureCount() > 0, now);
            }
            return answer;
        });
    }

    private static Settlement settlement(QueueConfig config, Delivery delivery, PushResult answer) {
        Settlement.Builder settlement = Settlement.newBuilder().setLeaseToken(delivery.getLeaseToken());
        if (answer.isSuccess()) {
            return settlement.setOutcome(Outcome.OUTCOME_ACCEPT).build();
        }
        if (answer.equals(PushResult.ABORTED)) {
            return settlement.setOutcome(Outcome.OUTCOME_RELEASE).build();
        }
        if (Durations.toMillis(config.getRetryDelay()) == 0
                || Durations.toMillis(config.getRetryDelayMax()) < PushRate.BACKOFF_MS_MIN) {
            settlement.setDelay(Durations.fromMillis(PushRate.backoffMs(delivery.getFailureCount())));
        }
        return settlement
                .setOutcome(Outcome.OUTCOME_RETRY)
                .setReason("push: " + answer.text())
                .build();
    }

    /** Starts no more requests, and releases the records of those that do not end soon. Completes when it holds no lease. */
    CompletableFuture<Void> stop() {
        isStopping = true;
        wait.cancel(false);
        parts.loop.schedule(
                () -> List.copyOf(requests).forEach(open -> open.complete(PushResult.ABORTED)),
                STOP_MS,
                TimeUnit.MILLISECONDS);
        proceed();
        return stopped;
    }
}
