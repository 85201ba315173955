package io.holdfast.client;

import com.google.protobuf.util.Durations;
import io.holdfast.v1.Delivery;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A record that is leased to this consumer. Settle it once with {@link #accept}, {@link #release}, {@link #retry} or {@link #reject}.
 * Before that, {@link #extend} the lease as often as necessary. Each of these methods returns a future. It completes when a majority of
 * replicas has the change on disk. It fails with LEASE_LOST if the lease has ended, because another consumer may have the record.
 * To accept it together with its results, use {@link Transaction#accept(QueueDelivery)}. Thread-safe.
 */
public final class QueueDelivery {
    private static final long NO_LIMIT = Long.MAX_VALUE / 2;
    private static final Duration RETRY_DELAY_MAX = Duration.ofDays(30);

    private final QueueConsumer consumer;
    private final ReceivedRecord record;
    /** The delivery without its record. */
    private final Delivery delivery;

    private final int sizeInBytes;
    private final long arrivedNanos;
    private volatile long leaseEndNanos;
    /** An extension cannot go beyond this time. */
    private volatile long latestEndNanos;

    /** The poll that has returned it; null while it is in the buffer. */
    private volatile SendLedger.@Nullable Input input;

    private volatile CompletableFuture<Optional<HoldfastException>> predecessor = SendLedger.STORED;

    private volatile boolean settled;
    /** The first record of its run: see {@link WaitingRuns}. */
    private volatile QueueDelivery first = this;

    QueueDelivery(QueueConsumer consumer, ReceivedRecord record, Delivery delivery) {
        this.consumer = consumer;
        this.record = record;
        this.delivery = delivery.toBuilder().clearRecord().build();
        sizeInBytes = delivery.getSerializedSize();
        long now = System.nanoTime();
        arrivedNanos = now;
        leaseEndNanos = now + leaseNanos();
        latestEndNanos =
                now + (delivery.hasLeaseTotalMax() ? Durations.toNanos(delivery.getLeaseTotalMax()) : NO_LIMIT);
    }

    public ReceivedRecord record() {
        return record;
    }

    /** Size of the record as it was sent. */
    int sizeInBytes() {
        return sizeInBytes;
    }

    /** Whether it came together with an earlier record of its key. */
    boolean follows() {
        return delivery.getFollows();
    }

    void joinRunOf(QueueDelivery earlier) {
        first = earlier;
    }

    QueueDelivery firstOfRun() {
        return first;
    }

    /** Completes when the settlement of the previous record of its run is on its way: with the reason, if that record has failed. */
    CompletableFuture<Optional<HoldfastException>> predecessor() {
        return predecessor;
    }

    void follow(CompletableFuture<Optional<HoldfastException>> previous) {
        predecessor = previous;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    /** Identifies the lease. Another delivery of the same record has another token. */
    public LeaseToken leaseToken() {
        return LeaseToken.of(delivery.getLeaseToken().toByteArray());
    }

    /** How often the record was delivered, including this time. */
    public int deliveryCount() {
        return delivery.getDeliveryCount();
    }

    /** How often the record has failed. */
    public int failureCount() {
        return delivery.getFailureCount();
    }

    /**
     * The record was processed. It is never delivered to this group again. The consumer holds the accept back, and extends the lease, until
     * the earlier sends of its client are stored. If one of them has failed unseen, the record is retried, and the future fails.
     */
    public CompletableFuture<Void> accept() {
        return settle(Settlement.Outcome.ACCEPT, null, "");
    }

    /** The record was not processed. It is delivered to another member, and no failure is counted. */
    public CompletableFuture<Void> release() {
        return settle(Settlement.Outcome.RELEASE, null, "");
    }

    /**
     * The record failed. It is delivered again, or is dead if it has reached the group's limit of failures.
     *
     * @param delay time until the next delivery; null for the group's retry delay
     * @throws IllegalArgumentException if the delay is longer than 30 days
     */
    public CompletableFuture<Void> retry(@Nullable Duration delay, String reason) {
        // The node would refuse the whole request, with the settlements of other records.
        if (delay != null && delay.compareTo(RETRY_DELAY_MAX) > 0) {
            throw new IllegalArgumentException("choose a delay of at most 30 days, not " + delay);
        }
        return settle(Settlement.Outcome.RETRY, delay == null ? null : Timeouts.limited(delay), reason);
    }

    /** The record can never be processed. It is dead now, without a retry. */
    public CompletableFuture<Void> reject(String reason) {
        return settle(Settlement.Outcome.REJECT, null, reason);
    }

    /**
     * The record is still being processed. The lease starts again with its full time, but does not go beyond {@link
     * QueueGroupConfig#leaseTotalMax}. Fails with LEASE_TOTAL_REACHED if the lease already ends there.
     */
    public CompletableFuture<Void> extend() {
        long end = System.nanoTime() + leaseNanos();
        return consumer.settle(settlement(Settlement.Outcome.EXTEND, lease(), ""))
                .whenComplete((ok, failure) -> {
                    if (failure == null) {
                        leaseEndNanos = end - latestEndNanos < 0 ? end : latestEndNanos;
                    } else if (failure instanceof HoldfastException refusal
                            && refusal.reason() == ErrorReason.LEASE_TOTAL_REACHED) {
                        latestEndNanos = leaseEndNanos;
                    }
                });
    }

    /** Whether an extension would make the lease longer. */
    boolean canBeExtended() {
        return leaseEndNanos - latestEndNanos < 0;
    }

    private CompletableFuture<Void> settle(Settlement.Outcome outcome, @Nullable Duration delay, String reason) {
        settled = true;
        return consumer.settle(this, settlement(outcome, delay, reason));
    }

    private Settlement settlement(Settlement.Outcome outcome, @Nullable Duration delay, String reason) {
        return new Settlement(leaseToken(), outcome, delay, reason);
    }

    QueueConsumer consumer() {
        return consumer;
    }

    /** A transaction has the record now, and its end settles it. */
    void staged() {
        settled = true;
        consumer.settled(this);
    }

    /** Releases the record if its transaction was aborted before it got the record. */
    void releaseIfKept() {
        if (!settled) {
            release();
        }
    }

    boolean isSettled() {
        return settled;
    }

    /** A poll returns it. */
    void returned(SendLedger.Input poll) {
        input = poll;
    }

    SendLedger.Input input() {
        return Objects.requireNonNull(input, "no poll has returned the record");
    }

    @Nullable
    Thread taker() {
        SendLedger.Input poll = input;
        return poll == null ? null : poll.taker();
    }

    /** Whether a caller has got the record and has not settled it. */
    boolean isForgotten() {
        return input != null && !settled;
    }

    private Duration lease() {
        return Duration.ofMillis(Durations.toMillis(delivery.getLease()));
    }

    private long leaseNanos() {
        return lease().toNanos();
    }

    /** Whether half of the lease is over. */
    boolean isHalfOver(long nowNanos) {
        return leaseEndNanos - nowNanos < leaseNanos() / 2;
    }

    /** Whether the lease has ended, so that another consumer may have the record. */
    boolean hasEnded(long nowNanos) {
        return nowNanos - leaseEndNanos >= 0;
    }

    /** Whether the lease has expired, with a margin. */
    boolean isOver(long nowNanos) {
        return nowNanos - leaseEndNanos > leaseNanos() / 2;
    }

    @Override
    public String toString() {
        return record.topic() + "/" + record.partition() + "@" + record.offset() + " lease "
                + TimeUnit.NANOSECONDS.toMillis(leaseNanos()) + " ms, delivery " + deliveryCount();
    }
}
