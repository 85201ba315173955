package io.holdfast.consensus.queue;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.record.DeadLetterReasons;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Converts the settlements of one member into operations. Adjacent equal settlements become one operation. The operations of a request can
 * be in different Raft entries, some of which may fail, so each settlement has its own result.
 */
final class Settlements {
    /** If fewer leases are allowed at a time, a delayed settlement would keep the group or the member waiting. */
    private static final int ROOM_MIN = 100;

    /** See {@link QueueCoordinator#change}. */
    interface Writer {
        CompletableFuture<QueueResult> change(
                Function<QueueTable, @Nullable QueueOperation> operation, boolean isPatient);
    }

    private Settlements() {}

    /**
     * Completes with the reason why each settlement was refused, or empty if it was accepted. The future itself never fails.
     *
     * @param leavesLast whether the retry of a last delivery only makes its lease overdue, for {@link LastLeases}
     */
    static CompletableFuture<List<Optional<Throwable>>> write(
            Writer writer,
            long groupId,
            QueuePolicy policy,
            boolean leavesLast,
            List<LeaseSettlement> settlements,
            @Nullable TransactionStamp transaction) {
        List<CompletableFuture<List<Optional<Throwable>>>> parts = new ArrayList<>();
        for (int first = 0; first < settlements.size(); ) {
            int end = first + 1;
            boolean mayBeLast = leavesLast && settlements.get(first).getOutcome() == Outcome.OUTCOME_RETRY;
            while (!mayBeLast
                    && end < settlements.size()
                    && continues(settlements.get(end - 1), settlements.get(end))) {
                end++;
            }
            int count = end - first;
            LeaseSettlement start = settlements.get(first);
            OffsetRange range = OffsetRange.newBuilder()
                    .setFrom(start.getOffset())
                    .setTo(start.getOffset() + count)
                    .build();
            parts.add(writer.change(
                            table -> operation(
                                    table,
                                    groupId,
                                    policy,
                                    mayBeLast ? overdueIfLast(table, groupId, policy, start) : start,
                                    range,
                                    transaction),
                            transaction == null && isPatient(policy, start))
                    .handle((result, failure) -> failure == null
                            ? answers(start, range, policy, result)
                            : Collections.nCopies(count, Optional.of(FutureFailures.of(failure)))));
            first = end;
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(ok ->
                        parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    private static List<Optional<Throwable>> answers(
            LeaseSettlement first, OffsetRange range, QueuePolicy policy, QueueResult result) {
        long leaseId = first.getLeaseId();
        int count = (int) (range.getTo() - range.getFrom());
        if (result.getTransactionEnded()) {
            return Collections.nCopies(count, Optional.of(OpenTransactions.notOpen()));
        }
        List<Optional<Throwable>> answers = new ArrayList<>(Collections.nCopies(count, Optional.empty()));
        List<OffsetRange> lost =
                result.getUnknownGroup() && !first.getByOffset() ? List.of(range) : result.getLostList();
        fill(answers, range.getFrom(), lost, offset -> leaseLost(offset, leaseId));
        fill(answers, range.getFrom(), result.getUncertainList(), offset -> forgotten(offset, leaseId));
        fill(answers, range.getFrom(), result.getDoneList(), offset -> done(offset, leaseId));
        fill(answers, range.getFrom(), result.getFrozenList(), offset -> frozen(offset, leaseId));
        fill(answers, range.getFrom(), result.getAtLimitList(), offset -> totalReached(offset, leaseId, policy));
        fill(answers, range.getFrom(), result.getEarlyList(), Settlements::early);
        return answers;
    }

    private static void fill(
            List<Optional<Throwable>> answers, long first, List<OffsetRange> ranges, LongFunction<Refusal> why) {
        for (OffsetRange range : ranges) {
            for (long offset = range.getFrom(); offset < range.getTo(); offset++) {
                answers.set((int) (offset - first), Optional.of(why.apply(offset)));
            }
        }
    }

    private static Refusal leaseLost(long offset, long leaseId) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_LEASE_LOST,
                "lease " + leaseId + " of offset " + offset
                        + " ended before this settlement: undo what you did with the"
                        + " record, or make sure that processing it twice does no harm");
    }

    private static Refusal done(long offset, long leaseId) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_LEASE_LOST,
                "continue with other records: offset " + offset
                        + " was already accepted, or purged by an operator, which ended lease " + leaseId);
    }

    private static Refusal frozen(long offset, long leaseId) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_LEASE_LOST,
                "commit or abort the transaction that has accepted offset " + offset + ": lease " + leaseId
                        + " takes no other settlement");
    }

    private static Refusal early(long offset) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "accept the earlier records of its key first, and then offset " + offset + " again",
                Map.of(Refusal.OUT_OF_ORDER, "true"));
    }

    private static Refusal totalReached(long offset, long leaseId, QueuePolicy policy) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_LEASE_TOTAL_REACHED,
                "settle offset " + offset + " before lease " + leaseId + " expires: it cannot be extended, because the"
                        + " group's lease_total_max is " + Explanation.text(policy.leaseTotalMaxMs()));
    }

    private static Refusal forgotten(long offset, long leaseId) {
        return new Refusal(
                ErrorReason.ERROR_REASON_LEASE_LOST,
                WriteOutcome.WRITE_OUTCOME_UNKNOWN,
                "lease " + leaseId + " of offset " + offset
                        + " ended some time ago, and the partition no longer knows how:"
                        + " an earlier attempt to settle it may have succeeded",
                null,
                Map.of());
    }

    /**
     * Whether a settlement can be delayed: only the member that sent it waits for the result, not a later record of the same key, nor
     * records that exceed the limit of leased records.
     */
    private static boolean isPatient(QueuePolicy policy, LeaseSettlement settlement) {
        return settlement.getOutcome() == Outcome.OUTCOME_ACCEPT
                && !QueuePolicy.keepsOrder(policy.order())
                && Math.min(policy.inFlightMax(), policy.memberInFlightMax()) >= ROOM_MIN;
    }

    private static boolean continues(LeaseSettlement before, LeaseSettlement next) {
        return next.getOffset() == before.getOffset() + 1
                && next.getLeaseId() == before.getLeaseId()
                && next.getOutcome() == before.getOutcome()
                && next.getDelay().equals(before.getDelay())
                && next.getCumulative() == before.getCumulative()
                && next.getUnseen() == before.getUnseen()
                && next.getEvenIfExpired() == before.getEvenIfExpired()
                && next.hasDelay() == before.hasDelay()
                && next.getReason().equals(before.getReason());
    }

    private static LeaseSettlement overdueIfLast(
            QueueTable table, long groupId, QueuePolicy policy, LeaseSettlement retry) {
        StatusRange run = runAt(table, groupId, retry.getOffset());
        return run != null && policy.isLastDelivery(run.status())
                ? retry.toBuilder()
                        .setOutcome(Outcome.OUTCOME_EXTEND)
                        .setDelay(Durations.ZERO)
                        .build()
                : retry;
    }

    private static QueueOperation operation(
            QueueTable table,
            long groupId,
            QueuePolicy policy,
            LeaseSettlement settlement,
            OffsetRange range,
            @Nullable TransactionStamp transaction) {
        QueueSettle.Builder settle = QueueSettle.newBuilder()
                .setRange(
                        settlement.getCumulative()
                                ? range.toBuilder().clearFrom().build()
                                : range)
                .setByOffset(settlement.getByOffset())
                .setLeaseId(settlement.getLeaseId())
                .setOutcome(settlement.getOutcome())
                .setUnseen(settlement.getUnseen())
                .setEvenIfExpired(settlement.getEvenIfExpired())
                .setReason(DeadLetterReasons.shortened(settlement.getReason()))
                .setFailuresMax(policy.failuresMax())
                .setDiscardDead(policy.discardDead())
                .setParkDead(policy.parksDead())
                .setRoutesDead(policy.backlog().routesDead())
                .setLeaseTotalMaxMs(policy.leaseTotalMaxMs());
        if (transaction != null) {
            settle.setTransaction(transaction);
        }
        if (settlement.hasDelay()) {
            settle.setDelayMs(Durations.toMillis(settlement.getDelay()));
        } else if (settlement.getOutcome() == Outcome.OUTCOME_EXTEND) {
            settle.setDelayMs(policy.leaseMs());
        } else if (settlement.getOutcome() == Outcome.OUTCOME_RETRY) {
            settle.setDelayMs(policy.retryDelay(failed(table, groupId, range.getFrom())));
        }
        return QueueOperation.newBuilder().setGroupId(groupId).setSettle(settle).build();
    }

    private static int failed(QueueTable table, long groupId, long offset) {
        StatusRange run = runAt(table, groupId, offset);
        return run == null ? 0 : run.status().failed();
    }

    private static @Nullable StatusRange runAt(QueueTable table, long groupId, long offset) {
        QueueState state = table.state(groupId);
        return state == null ? null : state.runs().at(offset);
    }
}
