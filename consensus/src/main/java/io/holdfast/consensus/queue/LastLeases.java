package io.holdfast.consensus.queue;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueExpire;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends the leases after which the consumer of a stream gives its records up, if a topic stores the reports about them. Such a lease stays
 * overdue until its report is stored, so the next leader repeats a report that may be missing. A retry only makes the lease overdue
 * ({@link Settlements}). Any thread.
 */
final class LastLeases {
    private static final int REPORTS_AT_ONCE = 256;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final QueuePolicies policies;
    private final Timer timer;

    /** Groups that store reports, or pause after a failure. */
    private final Set<Long> busy = ConcurrentHashMap.newKeySet();

    private record Last(long leaseId, QueuePolicies.GivenUp record) {}

    LastLeases(QueuePartition partition, QueueCoordinator coordinator, QueueResources resources) {
        this.partition = partition;
        this.coordinator = coordinator;
        policies = resources.policies();
        timer = resources.timer();
    }

    /** Whether only this class may end the last leases of a group. */
    boolean appliesTo(long groupId, QueuePolicy policy) {
        return policy.consumer() != null && policy.failuresMax() < Integer.MAX_VALUE && policies.storesGivenUp(groupId);
    }

    /** Reports and ends some overdue leases, in the background. */
    void expire(long groupId, QueuePolicy policy, long nowMs) {
        if (busy.add(groupId)) {
            FutureFailures.caught(() -> report(
                            groupId, policy, partition.ask(table -> overdue(table.state(groupId), policy, nowMs))))
                    .whenComplete((ok, failure) -> {
                        if (failure == null) {
                            busy.remove(groupId);
                        } else {
                            timer.schedule(() -> busy.remove(groupId), PAUSE_NANOS);
                        }
                    });
        }
    }

    private static List<Last> overdue(@Nullable QueueState state, QueuePolicy policy, long nowMs) {
        List<Last> found = new ArrayList<>();
        for (StatusRange run : state == null
                ? List.<StatusRange>of()
                : state.runs().overdue(nowMs, REPORTS_AT_ONCE, policy::isLastDelivery)) {
            for (long offset = run.from(); offset < run.to() && found.size() < REPORTS_AT_ONCE; offset++) {
                found.add(new Last(
                        run.status().leaseId(),
                        new QueuePolicies.GivenUp(offset, run.status().failed() + 1)));
            }
        }
        return found;
    }

    private CompletableFuture<Void> report(long groupId, QueuePolicy policy, List<Last> leases) {
        if (leases.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return policies.storeGivenUp(groupId, leases.stream().map(Last::record).toList())
                .thenCompose(stored -> coordinator.change(table -> stored == 0
                        ? null
                        : QueueCoordinator.operation(groupId)
                                .setExpire(expiry(policy, leases.subList(0, stored)))
                                .build()))
                .thenAccept(applied -> {});
    }

    private static QueueExpire.Builder expiry(QueuePolicy policy, List<Last> leases) {
        QueueExpire.Builder expire = policy.expiry();
        for (Last lease : leases) {
            long offset = lease.record.offset();
            expire.addLeases(LeasedRange.newBuilder()
                    .setRange(OffsetRange.newBuilder().setFrom(offset).setTo(offset + 1))
                    .setLeaseId(lease.leaseId));
        }
        return expire;
    }
}
