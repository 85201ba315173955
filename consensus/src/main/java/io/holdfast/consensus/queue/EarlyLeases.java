package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.QueueRequest.Acquire;
import io.holdfast.consensus.queue.ReadyWaiters.Waiter;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.GrantedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.record.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Leases records in the same Raft entry that appends them, or in the next one. A member that finds no other records gets them one entry
 * earlier than if it were notified and then sent an acquire request. This is possible only if there is no choice between records, because
 * the new records do not exist yet when the entry is built. When the entry is applied, the state machine leases the planned offsets that
 * exist and are committed by then. Any thread.
 */
final class EarlyLeases {
    /** Placeholder for a record that is released without being read. */
    private static final RecordCache.Found NOT_READ = new RecordCache.Found(new LogRecord(0, null, null), 0);

    private final QueuePartition partition;
    private final Dispatcher dispatcher;
    private final RecordCache.View records;
    private final ReadyWaiters waiters;
    private final BiConsumer<Long, List<LeasedRecord>> giveBack;

    /** @param giveBack releases leases, by group id, if their member no longer waits */
    EarlyLeases(
            QueuePartition partition,
            Dispatcher dispatcher,
            RecordCache.View records,
            ReadyWaiters waiters,
            BiConsumer<Long, List<LeasedRecord>> giveBack) {
        this.partition = partition;
        this.dispatcher = dispatcher;
        this.records = records;
        this.waiters = waiters;
        this.giveBack = giveBack;
    }

    /**
     * A member that could get the new records.
     *
     * @param begun runs when an entry may lease records to the member
     * @param answer receives the leased records, which may be none; returns false if the member no longer waits
     */
    private record Claim(
            long groupId,
            String member,
            AcquireTerms terms,
            Runnable begun,
            Predicate<List<LeasedRecord>> answer,
            Consumer<Throwable> failure) {
        static Claim of(Acquire acquire) {
            return new Claim(
                    acquire.groupId(),
                    acquire.member(),
                    acquire.terms(),
                    () -> {},
                    acquire.result()::complete,
                    acquire.result()::completeExceptionally);
        }

        static Claim of(Waiter waiter) {
            return new Claim(
                    waiter.groupId, waiter.member, waiter.terms, waiter::leasing, waiter::leased, waiter::notLeased);
        }
    }

    private record Planned(Claim claim, long from, long count, long leaseMs) {}

    /** Adds early leases to an entry. Answers the acquire requests that still get nothing. */
    void addTo(QueueEntry entry) {
        List<Acquire> unserved = entry.takeUnserved();
        List<Planned> plan = new ArrayList<>();
        List<Acquire> inVain = new ArrayList<>();
        if (partition.entries().appendBytes() == 0 || partition.stableOffset() < partition.highWatermark()) {
            inVain.addAll(unserved);
        } else {
            Map<Long, Long> ends = new HashMap<>();
            for (Acquire acquire : unserved) {
                if (!acquire.early()
                        || waiters.isAwaited(acquire.groupId())
                        || !plan(Claim.of(acquire), entry, ends, plan)) {
                    inVain.add(acquire);
                }
            }
            for (Waiter waiter : waiters.alone()) {
                if (!entry.hasDecidedAbout(waiter.groupId)) {
                    plan(Claim.of(waiter), entry, ends, plan);
                }
            }
        }
        inVain.forEach(acquire -> acquire.result().complete(List.of()));
        plan.forEach(one -> propose(one, entry));
    }

    /** @param ends per group, the offset after the last one that this entry already leases */
    private boolean plan(Claim claim, QueueEntry entry, Map<Long, Long> ends, List<Planned> plan) {
        QueuePolicy policy = dispatcher.policy(claim.groupId);
        long from = ends.getOrDefault(claim.groupId, entry.endOfLog());
        if (policy == null || partition.entries().appendBytes() > claim.terms.bytesMax()) {
            return false;
        }
        long allowed = partition.ask(table -> {
            QueueState state = table.state(claim.groupId);
            return state == null || (!entry.exhausts(claim.groupId) && state.hasReady(entry.nowMs(), entry.endOfLog()))
                    ? 0
                    : RecordSelector.allowedEarly(
                            state, policy, claim.member, from - entry.endOfLog() + entry.chosenCount(claim.groupId));
        });
        long count = Math.min(allowed, claim.terms.recordsMax());
        if (count <= 0) {
            return false;
        }
        ends.put(claim.groupId, from + count);
        long leaseMs = policy.leaseMs(claim.terms.leaseMs());
        plan.add(new Planned(claim, from, count, leaseMs));
        return true;
    }

    private void propose(Planned one, QueueEntry entry) {
        one.claim.begun.run();
        OffsetRange.Builder range = OffsetRange.newBuilder().setFrom(one.from).setTo(one.from + one.count);
        entry.propose(
                QueueOperation.newBuilder()
                        .setGroupId(one.claim.groupId)
                        .setAcquire(QueueAcquire.newBuilder()
                                .setMember(one.claim.member)
                                .setLeaseMs(one.leaseMs)
                                .addRanges(range))
                        .build(),
                result -> leased(one.claim, one.leaseMs, result),
                one.claim.failure);
    }

    private void leased(Claim claim, long leaseMs, QueueResult result) {
        List<LeasedRecord> leased = new ArrayList<>();
        // The limit applied to compressed bytes; decoded, the records exceed it.
        List<LeasedRecord> tooMany = new ArrayList<>();
        long bytes = 0;
        try {
            for (GrantedRange granted : result.getGrantedList()) {
                long to = granted.getRange().getTo();
                for (long offset = granted.getRange().getFrom(); offset < to; offset++) {
                    boolean hasRoom = bytes < claim.terms.bytesMax();
                    RecordCache.Found found = hasRoom ? records.at(offset) : NOT_READ;
                    if (found != null) {
                        int size = RecordCache.size(found.record());
                        hasRoom &= claim.terms.allows(size);
                        bytes = hasRoom ? bytes + size : Long.MAX_VALUE;
                    }
                    // An offset without a record is released, so that the next selection settles it.
                    (hasRoom && found != null ? leased : tooMany)
                            .add(QueueEntry.leased(
                                    offset,
                                    found == null ? NOT_READ : found,
                                    leaseMs,
                                    result.getLeaseId(),
                                    granted,
                                    false));
                }
            }
        } catch (Refusal e) { // the records cannot be read from disk
            claim.failure.accept(e);
        }
        dispatcher.served(claim.groupId, claim.member, claim.terms, leased.size());
        if (!tooMany.isEmpty()) {
            giveBack.accept(claim.groupId, tooMany);
        }
        if (!claim.answer.test(leased) && !leased.isEmpty()) {
            giveBack.accept(claim.groupId, leased);
        }
    }
}
