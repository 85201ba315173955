package io.holdfast.consensus.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.internal.v1.QueueExpire;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.StreamConsumerConfig;
import java.util.Collections;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * How a group wants its records delivered: the values of {@link QueueConfig}, with defaults for missing ones. Immutable.
 *
 * @param leaseTotalMaxMs longest duration of a lease, including all extensions
 * @param topic name of the group's topic
 * @param consumer null unless the group consumes a stream
 * @param held keys of which the group gets no records from this partition yet
 */
public record QueuePolicy(
        GroupStart start,
        long leaseMs,
        long leaseTotalMaxMs,
        int failuresMax,
        long retryDelayMs,
        long retryDelayMaxMs,
        boolean delaysAfterLease,
        int inFlightMax,
        int memberInFlightMax,
        QueueOrder order,
        QueuePriority priority,
        boolean discardDead,
        boolean paused,
        String topic,
        GroupFilter filter,
        BacklogPolicy backlog,
        @Nullable StreamConsumerConfig consumer,
        HeldKeys held) {
    /** Also applies to groups that were created before this setting existed. */
    public static final long LEASE_TOTAL_MAX_MS_DEFAULT = 12 * 3_600_000L;

    public static QueuePolicy of(String topic, QueueConfig config, GroupStart start) {
        return new QueuePolicy(
                start,
                Durations.toMillis(config.getLease()),
                leaseTotalMaxMs(config),
                config.getUnlimitedFailures() ? Integer.MAX_VALUE : config.getFailuresMax(),
                Durations.toMillis(config.getRetryDelay()),
                Durations.toMillis(config.getRetryDelayMax()),
                config.getDelayAfterLease(),
                config.getInFlightMax(),
                config.getMemberInFlightMax() == 0 ? Integer.MAX_VALUE : config.getMemberInFlightMax(),
                config.getOrder(),
                config.getPriority(),
                config.getDiscardDead(),
                config.getPaused(),
                topic,
                GroupFilter.of(config),
                BacklogPolicy.of(config),
                config.hasStreamConsumer() ? config.getStreamConsumer() : null,
                HeldKeys.NONE);
    }

    /** The longest duration of a lease of the group, including all extensions. */
    public static long leaseTotalMaxMs(QueueConfig config) {
        return config.hasLeaseTotalMax() ? Durations.toMillis(config.getLeaseTotalMax()) : LEASE_TOTAL_MAX_MS_DEFAULT;
    }

    /** @param config as stored, with its partitions in order */
    public static boolean excludes(QueueConfig config, int partition) {
        return Collections.binarySearch(config.getExcludedPartitionsList(), partition) >= 0;
    }

    /** The same policy for a partition that must hold back keys. A group that does not look at keys then gets no records at all. */
    QueuePolicy holding(HeldKeys keys) {
        return new QueuePolicy(
                start,
                leaseMs,
                leaseTotalMaxMs,
                failuresMax,
                retryDelayMs,
                retryDelayMaxMs,
                delaysAfterLease,
                inFlightMax,
                memberInFlightMax,
                order,
                priority,
                discardDead,
                paused,
                topic,
                filter,
                backlog,
                consumer,
                isKeyed() || keys.isEmpty() ? keys : HeldKeys.ALL);
    }

    /**
     * Duration of a new lease.
     *
     * @param askedMs duration that the member asked for; 0 for the group's default
     */
    long leaseMs(long askedMs) {
        if (askedMs == NonExpiringLeases.LEASE_MS) {
            return askedMs;
        }
        return askedMs == 0 ? leaseMs : Math.min(askedMs, leaseTotalMaxMs);
    }

    /** Whether the group keeps the order of all records, or of the records of each key. */
    public static boolean keepsOrder(QueueOrder order) {
        return isKeyed(order) || order == QueueOrder.QUEUE_ORDER_EXCLUSIVE || order == QueueOrder.QUEUE_ORDER_STICKY;
    }

    boolean isSticky() {
        return order == QueueOrder.QUEUE_ORDER_STICKY;
    }

    boolean isKeyed() {
        return isKeyed(order);
    }

    /** Whether the group keeps the order of the records of each key. */
    public static boolean isKeyed(QueueOrder order) {
        return order == QueueOrder.QUEUE_ORDER_KEYED
                || order == QueueOrder.QUEUE_ORDER_KEYED_SKIP_FAILED
                || order == QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED;
    }

    /** Whether a record that reached the failure limit blocks its key until an operator decides about it. */
    boolean parksDead() {
        return order == QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED || (consumer != null && consumer.getParkDead());
    }

    /** Whether a failure of this lease reaches the failure limit. */
    boolean isLastDelivery(Status status) {
        return status.phase() == RunPhase.RUN_PHASE_LEASED && status.failed() + 1 >= failuresMax;
    }

    /** An operation that ends leases, without the leases. */
    QueueExpire.Builder expiry() {
        return QueueExpire.newBuilder()
                .setFailuresMax(failuresMax)
                .setDiscardDead(discardDead)
                .setRoutesDead(backlog.routesDead())
                .setParkDead(parksDead());
    }

    /** Whether a record with this status does not block later records of its key. */
    boolean letsPass(Status status) {
        return status.phase() == RunPhase.RUN_PHASE_WAITING && order == QueueOrder.QUEUE_ORDER_KEYED_SKIP_FAILED;
    }

    /**
     * Whether a record may have crashed its last consumer and would be dead-lettered after one more failure. Such a record is leased alone.
     */
    boolean isSuspect(Status status) {
        Status.Failure failure = status.failure();
        return consumer == null
                && failure != null
                && failure.reason().equals(QueueState.LEASE_RAN_OUT)
                && status.failed() + 1 >= failuresMax;
    }

    /** Whether a member holds such a record. It gets no other record until that one is settled. */
    boolean holdsSuspect(QueueState state, String member) {
        StatusRange alone = state.runs().alone().get(member);
        return alone != null && !NonExpiringLeases.isMember(member) && isSuspect(alone.status());
    }

    /** Whether the group wants only some records. This never changes. */
    boolean isSelective() {
        return filter.isSelective();
    }

    boolean isPrioritized() {
        return priority == QueuePriority.QUEUE_PRIORITY_STRICT || priority == QueuePriority.QUEUE_PRIORITY_WEIGHTED;
    }

    boolean isExclusive() {
        return order == QueueOrder.QUEUE_ORDER_EXCLUSIVE;
    }

    /** Delay before the next delivery. It doubles with each earlier failure, up to the maximum, and varies randomly by 20%. */
    long retryDelay(int failedBefore) {
        double exact = Math.min((double) retryDelayMaxMs, retryDelayMs * Math.pow(2, failedBefore));
        return Math.round(exact * (0.8 + 0.4 * ThreadLocalRandom.current().nextDouble()));
    }

    /** Delay before the next delivery of a record whose lease has expired. */
    long expiryDelay(int failedBefore) {
        if (consumer != null && consumer.getExpiryDelaysCount() > 0) {
            return Durations.toMillis(
                    consumer.getExpiryDelays(Math.min(failedBefore, consumer.getExpiryDelaysCount() - 1)));
        }
        return delaysAfterLease ? retryDelay(failedBefore) : 0;
    }

    StreamFilter streamFilter() {
        return StreamFilter.of(filter.subjects(), consumer == null ? 0 : consumer.getLastPerSubjectUntil());
    }
}
