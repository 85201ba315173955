package io.holdfast.consensus.queue;

import com.google.common.primitives.Longs;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.component.EntryProposer;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.filter.HeaderFilter;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.SnapshotStates;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.consensus.subject.ReplicaSubjects;
import io.holdfast.consensus.subject.SubjectSelection;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueSeal;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.subject.SubjectFilter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The queue groups of a replica. Gives {@link QueueCoordinator} access to the replica, and answers members of a hibernated partition. A
 * partition can hibernate if its groups have settled all records, even while members wait for new ones. Any thread.
 */
public final class ReplicaQueues extends ReplicaLeadership implements ReplicaComponent, QueuePartition {
    /** A poll waits this long at most for a replica that is closing. */
    private static final long CLOSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final long CLOSING_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final QueueCoordinator coordinator;
    private final QueuePolicies policies;
    private final Timer timer;
    private final Executor executor;
    private final ReplicaSubjects subjects;
    private final ReplicaStream stream;
    private final Supplier<Copied> copied;

    /** Until this time, a closed replica may be about to hibernate. */
    private volatile long closingUntilNanos;

    public ReplicaQueues(
            Replica replica,
            ReplicaSubjects subjects,
            ReplicaStream stream,
            QueueResources resources,
            Supplier<Copied> copied) {
        super(replica);
        this.copied = copied;
        this.stream = stream;
        this.subjects = subjects;
        coordinator = new QueueCoordinator(this, resources);
        executor = resources.executor();
        policies = resources.policies();
        timer = resources.timer();
        closingUntilNanos = timer.nanoTime();
    }

    /** The coordinator. The replica must lead. */
    public QueueCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public void leadershipGained() {
        coordinator.leads();
    }

    @Override
    public void leadershipLost(Refusal notLeader) {
        if (!replica().isOpen()) {
            closingUntilNanos = timer.nanoTime() + CLOSING_NANOS_MAX;
        }
        coordinator.follows(notLeader);
    }

    @Override
    public boolean isActive() {
        return coordinator.isActive() || coordinator.sweeps().isActive();
    }

    /** See {@link QueueCoordinator#acquire}. Activates a hibernated partition only if it may have records to lease. */
    public CompletableFuture<List<LeasedRecord>> acquire(
            long groupId, String member, AcquireTerms terms, boolean early) {
        Optional<MemberTurns> turns = coordinator.turns(groupId, terms);
        if (turns.isEmpty()) {
            return acquireWhenActive(groupId, member, terms, early);
        }
        // The member keeps its turn while the partition is activated.
        CompletableFuture<List<LeasedRecord>> answer = new CompletableFuture<>();
        turns.get().asks(member, terms.recordsMax(), answer);
        return FutureFailures.caught(() -> acquireWhenActive(groupId, member, terms, early))
                .whenComplete((leased, failure) -> FutureFailures.completeOrFail(answer, leased, failure));
    }

    private CompletableFuture<List<LeasedRecord>> acquireWhenActive(
            long groupId, String member, AcquireTerms terms, boolean early) {
        if (!replica().isOpen() && !replica().isHibernated() && closingUntilNanos - timer.nanoTime() > 0) {
            // Hibernation ends the waits of members, which ask again at once. That must not activate the partition.
            CompletableFuture<Void> later = new CompletableFuture<>();
            timer.schedule(() -> later.complete(null), CLOSING_CHECK_NANOS);
            return later.thenComposeAsync(ok -> acquireWhenActive(groupId, member, terms, early), executor);
        }
        CompletableFuture<Boolean> nothing = replica().isHibernated() && isHibernatedAndSettled(groupId)
                ? replica().barrier().thenApply(ok -> replica().isHibernated() && isHibernatedAndSettled(groupId))
                : CompletableFuture.completedFuture(false);
        return nothing.thenCompose(confirmed -> confirmed
                ? CompletableFuture.completedFuture(List.of())
                : whenActive().thenCompose(ok -> coordinator.acquire(groupId, member, terms, early)));
    }

    /** See {@link QueueCoordinator#whenReady}. If the partition is hibernated, waits for its next record. */
    public CompletableFuture<List<LeasedRecord>> whenReady(long groupId, String member, AcquireTerms terms) {
        if (replica().isOpen() && replica().isSettled()) {
            return coordinator.whenReady(groupId, member, terms);
        }
        if (!isHibernatedAndSettled(groupId)) {
            return CompletableFuture.completedFuture(List.of()); // the next acquire activates the partition
        }
        CompletableFuture<List<LeasedRecord>> ready = new CompletableFuture<>();
        coordinator.demand().waits(groupId, member, ready);
        coordinator.turns(groupId, terms).ifPresent(line -> line.waits(member, ready));
        coordinator.kept().attends(new NonExpiringLeases.Holder(groupId, member), terms.selection());
        // Completes on the executor, because the thread that writes to the log must not run the member's next steps.
        Runnable stop = replica()
                .whenReadable(replica().stableOffset(), () -> executor.execute(() -> ready.complete(List.of())));
        ready.whenComplete((ok, failure) -> stop.run());
        return ready;
    }

    /**
     * Completes when the replica is open and a leader is known. If that is already so, the call does not count as use and does not postpone
     * hibernation.
     */
    @Override
    public CompletableFuture<Void> whenActive() {
        return replica().isOpen() && replica().isSettled()
                ? CompletableFuture.completedFuture(null)
                : replica().activate();
    }

    /** @param group can be a deleted one that still drains */
    public StreamProgress streamProgress(GroupRow group) {
        QueuePolicy policy = QueuePolicy.of(group.getTopic(), group.getConfig(), GroupStart.of(group));
        return new StreamProgress(this, stream, group.getGroupId(), policy);
    }

    /** The snapshots of which the partition has a state. Does not activate it. */
    public List<Long> snapshotIds() {
        return replica().ask(QueueTable.TYPE, open -> open.snapshots().ids(), SnapshotStates::ids);
    }

    /** See {@link QueueTable#sealedGroupId}. Cheap enough for each append. Does not activate the partition. */
    public long sealedGroupId() {
        return replica().isOpen()
                ? replica().number(QueueTable.TYPE, QueueTable::sealedGroupId)
                : replica()
                        .ask(
                                QueueTable.TYPE,
                                QueueTable::sealedGroupId,
                                stored -> QueueTable.head(stored).getSealedGroupId());
    }

    /** @param decidedTerm in another term nothing is written, because another leader may have served the queue meanwhile */
    public CompletableFuture<?> seal(long groupId, QueueSeal seal, long decidedTerm) {
        return coordinator.change(table -> term() != decidedTerm
                ? null
                : QueueCoordinator.operation(groupId).setSeal(seal).build());
    }

    private boolean isHibernatedAndSettled(long groupId) {
        return replica().ask(QueueTable.TYPE, open -> false, stored -> {
            QueueRow row = QueueTable.row(stored, groupId);
            if (row == null) {
                return isEmptyAndStartsAnyTime(groupId);
            }
            return row.getNext() == replica().highWatermark()
                    && row.getNext() == row.getFloor()
                    && row.getDeadCount() == 0;
        });
    }

    /** Whether the partition has never had a record, and the group can get its state together with the first one. */
    private boolean isEmptyAndStartsAnyTime(long groupId) {
        QueuePolicy policy = replica().highWatermark() == 0 ? policies.of(groupId) : null;
        return policy != null && !policy.start().canBeAhead();
    }

    // ---- for the coordinator

    @Override
    public GroupId group() {
        return replica().group().group();
    }

    @Override
    public long nowMs() {
        return replica().nowMs();
    }

    @Override
    public EntryProposer entries() {
        return replica().entries();
    }

    @Override
    public <T> T ask(Function<QueueTable, T> question) {
        return replica().ask(QueueTable.TYPE, question::apply);
    }

    @Override
    public LogSlice read(long offset, long untilOffset, int bytesMax) {
        long until = Math.min(untilOffset, stableOffset());
        return offset >= until ? LogSlice.empty(offset) : replica().log().read(offset, until, bytesMax);
    }

    @Override
    public boolean isRemoved(long offset) {
        return stream.isStream() && !stream.search(search -> search.has(offset));
    }

    @Override
    public Copied copied() {
        return copied.get();
    }

    @Override
    public Finder finder(QueuePolicy policy) {
        if (policy.consumer() == null) {
            return finderInLog(policy.topic(), policy.filter());
        }
        StreamFilter filter = policy.streamFilter();
        return (from, until, max) -> {
            StreamSearch.Step found = stream.search(search -> search.find(filter, from, until, max));
            return new MatchingOffsets(from, found.next(), found.offsets());
        };
    }

    private Finder finderInLog(String topic, GroupFilter filter) {
        SubjectSelection selection = filter.subjects().isEmpty()
                ? null
                : new SubjectSelection(
                        topic,
                        filter.subjects().stream().map(SubjectFilter::parse).toList());
        HeaderFilter headers = HeaderFilter.parse(filter.headers());
        return (from, until, max) -> {
            long start = Math.min(until, Math.max(from, localStart()));
            ReplicaSubjects.Matches found =
                    subjects.find(selection, record -> headers.matches(record.headers()), start, until, max);
            return new MatchingOffsets(from, found.completeUntil(), Longs.toArray(found.offsets()));
        };
    }

    @Override
    public long appliedIndex() {
        return replica().group().appliedIndex();
    }

    @Override
    public long firstOffset() {
        return replica().log().firstOffset();
    }

    @Override
    public long localStart() {
        return replica().log().localStart();
    }

    @Override
    public long highWatermark() {
        return replica().highWatermark();
    }

    @Override
    public long stableOffset() {
        return replica().stableOffset();
    }

    @Override
    public long recordsEnd(long untilOffset) {
        return replica().log().recordsEnd(untilOffset);
    }

    @Override
    public long records(long from, long until) {
        return replica().log().count(from, until).records();
    }

    @Override
    public <T> T askTransactions(Function<OpenTransactions, T> question) {
        return replica().ask(OpenTransactions.TYPE, question::apply);
    }

    @Override
    public long offsetAt(long timeMs) {
        return replica().log().lowerBoundAt(timeMs);
    }

    @Override
    public Runnable whenReadable(long offset, Runnable wake) {
        return replica().whenReadable(offset, wake);
    }

    /**
     * @throws Refusal if a group that continues at this offset would skip records, because they are in the tier. It is not
     *     OFFSET_OUT_OF_RANGE, after which clients and gateways move to one end of the log
     */
    public void checkLocal(long offset) {
        ReadableLog log = replica().log();
        if (Math.max(offset, log.firstOffset()) < log.localStart()) {
            throw Refusal.invalid("choose an offset from " + log.localStart()
                    + " on, or use a consumer group: the earlier records of partition " + group().partition()
                    + " are in the tier, where queue groups cannot read them");
        }
    }
}
