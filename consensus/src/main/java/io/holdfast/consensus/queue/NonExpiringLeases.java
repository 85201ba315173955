package io.holdfast.consensus.queue;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Leases that never expire, which a node takes for consumers of AMQP, STOMP and MQTT. They need no extensions. The leader releases them when
 * their node no longer has them, or has gone. Any thread.
 */
public final class NonExpiringLeases {
    /** The duration to ask for: more than 1,000 years. */
    public static final long LEASE_MS = 1L << 45;

    /** The names of members that take such leases begin with this. Their leases never expire, so no record is leased to them alone. */
    public static final String MEMBER_PREFIX = "connections@node-";

    /** Far below the limit of waiting requests. */
    private static final int RELEASES_AT_ONCE = 5_000;

    private static final Refusal WAIT_ENDED =
            Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "ask again: the wait for records was ended");

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final Dispatcher dispatcher;
    private final LeaderClock clock;
    private final ReadyWaiters waiters;

    /** A member of a group that holds leases. */
    public record Holder(long groupId, String member) {}

    NonExpiringLeases(
            QueuePartition partition,
            QueueCoordinator coordinator,
            Dispatcher dispatcher,
            LeaderClock clock,
            ReadyWaiters waiters) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.dispatcher = dispatcher;
        this.clock = clock;
        this.waiters = waiters;
    }

    /** Whether the name has the form that nodes use. No client may have such a name. */
    public static boolean isMember(String member) {
        return member.startsWith(MEMBER_PREFIX) && member.contains("/");
    }

    /** False for a lease that a transaction has frozen, because the end of the transaction decides about it. */
    static boolean isKept(Status status) {
        return status.phase() == RunPhase.RUN_PHASE_LEASED && status.dueMs() >= LEASE_MS;
    }

    /** The cost depends on the number of members, not on that of their leases. */
    public List<Holder> holders() {
        return partition.ask(table -> {
            List<Holder> holders = new ArrayList<>();
            for (QueueState state : table.states()) {
                state.runs().leasedBy().keySet().stream()
                        .filter(NonExpiringLeases::isMember)
                        .forEach(member -> holders.add(new Holder(state.groupId(), member)));
            }
            return holders;
        });
    }

    /** The leases of a member, except the given ones. */
    public List<LeasedRange> leasesOf(Holder holder, List<LeasedRange> except) {
        List<StatusRange> leased = partition.ask(table -> {
            QueueState state = table.state(holder.groupId);
            return state == null || !state.runs().leasedBy().containsKey(holder.member)
                    ? List.of()
                    : state.runs().leased();
        });
        Map<Long, RangeSet<Long>> byLease = new HashMap<>();
        for (StatusRange run : leased) {
            if (isKept(run.status()) && run.status().member().equals(holder.member)) {
                byLease.computeIfAbsent(run.status().leaseId(), id -> TreeRangeSet.create())
                        .add(Range.closedOpen(run.from(), run.to()));
            }
        }
        for (LeasedRange known : except) {
            RangeSet<Long> offsets = byLease.get(known.getLeaseId());
            if (offsets != null) {
                offsets.remove(Range.closedOpen(
                        known.getRange().getFrom(), known.getRange().getTo()));
            }
        }
        List<LeasedRange> leases = new ArrayList<>();
        byLease.forEach((id, offsets) -> offsets.asRanges()
                .forEach(range -> leases.add(LeasedRange.newBuilder()
                        .setLeaseId(id)
                        .setRange(OffsetRange.newBuilder()
                                .setFrom(range.lowerEndpoint())
                                .setTo(range.upperEndpoint()))
                        .build())));
        leases.sort(Comparator.comparingLong(lease -> lease.getRange().getFrom()));
        return leases;
    }

    /** @param isUnseen whether it is certain that no consumer has seen the records; their deliveries then do not count */
    public CompletableFuture<Void> release(long groupId, List<LeasedRange> leases, boolean isUnseen) {
        int count = Math.min(leases.size(), RELEASES_AT_ONCE);
        CompletableFuture<Void> first = CompletableFuture.allOf(leases.subList(0, count).stream()
                .map(lease -> coordinator.change(table -> QueueCoordinator.operation(groupId)
                        .setSettle(QueueSettle.newBuilder()
                                .setRange(lease.getRange())
                                .setLeaseId(lease.getLeaseId())
                                .setOutcome(Outcome.OUTCOME_RELEASE)
                                .setUnseen(isUnseen))
                        .build()))
                .toArray(CompletableFuture[]::new));
        return count == leases.size()
                ? first
                : first.thenCompose(ok -> release(groupId, leases.subList(count, leases.size()), isUnseen));
    }

    /** Whether the group has a record that waits for a member. */
    public boolean hasReady(long groupId) {
        long now = clock.nowMs();
        long endOfLog = partition.stableOffset();
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state != null && state.hasReady(now, endOfLog);
        });
    }

    /** About how many records wait for a member. It reads none, so it also counts those that have expired or do not match. */
    public long ready(long groupId) {
        long startOfLog = partition.localStart();
        long endOfLog = partition.stableOffset();
        return partition.ask(table -> {
            QueueState state = table.stateOrUnstarted(groupId, startOfLog);
            return state.runs().records(RunPhase.RUN_PHASE_READY) + Math.max(0, endOfLog - state.next());
        });
    }

    /** Makes a future of {@code whenReady} fail. If an entry in flight leases records for it, it completes with these instead. */
    public void endWait(CompletableFuture<List<LeasedRecord>> wait) {
        if (!waiters.fail(wait, WAIT_ENDED)) {
            wait.cancel(false);
        }
    }

    /** In an exclusive group, lets another member take over without waiting for this one's silence. */
    public void left(Holder holder) {
        dispatcher.left(holder.groupId, holder.member);
        waiters.wake();
    }

    /** The holder keeps its share of the sticky keys, although it asks for no records. */
    public void attends(Holder holder, MemberSelection selection) {
        dispatcher.seen(holder.groupId, dispatcher.policy(holder.groupId), holder.member, selection);
    }
}
