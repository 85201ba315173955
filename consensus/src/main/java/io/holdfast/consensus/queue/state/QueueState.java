package io.holdfast.consensus.queue.state;

import com.google.common.collect.Range;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.GrantedRange;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueAdvance;
import io.holdfast.internal.v1.QueueDeadRouted;
import io.holdfast.internal.v1.QueueDecide;
import io.holdfast.internal.v1.QueueDiscard;
import io.holdfast.internal.v1.QueueDrop;
import io.holdfast.internal.v1.QueueExpire;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.RedriveState;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one queue group in one partition, and its commands. Replicated state: only {@link QueueTable#apply} changes it, and the
 * result depends only on the state and the command. Checkpoints store it. Not thread-safe.
 *
 * <p>A record that was delivered is ready, leased, waiting for its retry, parked, settled, or dead and not yet in the dead-letter topic;
 * {@link Progress} keeps this status. A lease is live from the acquire that created it until the settlement or expiry that ends it, in the
 * order of the Raft log. There is therefore at most one live lease per record, and a settlement is accepted if and only if its lease is
 * live. The exception is an accept with {@code even_if_expired}.
 *
 * <p>A selective group wants only some records. Its leader says which, so replicas need not know the reason.
 */
public final class QueueState {
    public static final String LEASE_RAN_OUT = "the lease ran out";
    /** Most gaps that aborted records add. The group finds further ones when it reads the log. */
    public static final int GAPS_MAX = 1000;

    private final long groupId;
    private final boolean isSelective;
    private final Progress progress;
    private final LeaseHistory leases = new LeaseHistory();
    private final DeadLetters dead;
    private final Failures failures;
    private final FrozenLeases frozen;
    private final Purges purges = new Purges();
    private @Nullable DeliveryNumbers numbers;
    private boolean isMemoryShort;

    QueueState(long groupId, long startOffset, long firstDeadNumber) {
        this(groupId, startOffset, firstDeadNumber, false);
    }

    QueueState(long groupId, long startOffset, long firstDeadNumber, boolean isSelective) {
        this.groupId = groupId;
        this.isSelective = isSelective;
        progress = new Progress(startOffset);
        dead = new DeadLetters(firstDeadNumber);
        failures = new Failures(progress, dead);
        frozen = new FrozenLeases(progress, leases);
    }

    /** For questions: the state of a group, or the one that it would have if it started at this offset. */
    public static QueueState orUnstarted(@Nullable QueueState state, long startOffset) {
        return state != null ? state : new QueueState(0, startOffset, 0);
    }

    // ---- commands

    void numberDeliveries() {
        numbers = new DeliveryNumbers(0, progress.next());
    }

    /** Moves the cursor: the records that it passes become ready or settled. */
    void advance(QueueAdvance advance, long endOfLog) {
        long to = advance.getFrom();
        if (to > progress.next()) { // a seek came first
            return;
        }
        for (int i = 0; i < advance.getLengthsCount(); i++) {
            to = Math.min(to + advance.getLengths(i), endOfLog);
            if (i % 2 == 0) {
                progress.passOver(to);
            } else {
                progress.reach(to);
            }
        }
        progress.raiseFloor();
    }

    /** Raises the cursor to the end of a range, unless only {@link #advance} may. Returns the end of the part that is before it. */
    private long reach(OffsetRange range, long endOfLog) {
        long to = Math.min(range.getTo(), isSelective ? progress.next() : endOfLog);
        progress.reach(to);
        return to;
    }

    /** Leases the records in the ranges that can be leased: those that are ready, or whose retry is due. */
    void acquire(QueueAcquire acquire, long clockMs, long endOfLog, QueueResult.Builder result) {
        long lease = leases.nextId();
        long count = 0;
        boolean holdsOthers = progress.runs().leasedBy().containsKey(acquire.getMember());
        for (OffsetRange range : acquire.getRangesList()) {
            long to = reach(range, endOfLog);
            for (StatusRange run : progress.within(range.getFrom(), to)) {
                if (isReady(run.status(), clockMs)) {
                    Status leased =
                            run.status().leased(lease, acquire.getMember(), clockMs, clockMs + acquire.getLeaseMs());
                    progress.set(run, leased);
                    result.addGranted(GrantedRange.newBuilder()
                            .setRange(range(run.from(), run.to()))
                            .setDelivered(leased.delivered())
                            .setFailed(leased.failed()));
                    count += run.length();
                }
            }
        }
        if (count == 1 && !holdsOthers) {
            OffsetRange only = result.getGranted(0).getRange();
            StatusRange run = progress.within(only.getFrom(), only.getTo()).get(0);
            progress.set(run, run.status().byItself(true));
        }
        StatusRange first =
                count == 0 || !holdsOthers ? null : progress.runs().alone().get(acquire.getMember());
        if (first != null) {
            progress.set(first, first.status().byItself(false));
        }
        if (count > 0) {
            leases.created(lease);
            result.setLeaseId(lease);
            if (numbers != null) {
                numbers.leased(result);
            }
        }
    }

    public static boolean isReady(Status status, long clockMs) {
        return status.phase() == RunPhase.RUN_PHASE_READY
                || (status.phase() == RunPhase.RUN_PHASE_WAITING && status.dueMs() <= clockMs);
    }

    /**
     * Settles records whose lease is live. If this lease already settled a record the same way, that counts as success, because the member
     * may not have received the answer.
     */
    void settle(QueueSettle settle, long clockMs, AppliedEntry entry, QueueResult.Builder result) {
        long done = settle.getRange().getFrom();
        for (StatusRange run :
                progress.within(settle.getRange().getFrom(), settle.getRange().getTo())) {
            leases.answer(done, run.from(), settle, progress, result);
            boolean endsLease = settle.getOutcome() != Outcome.OUTCOME_EXTEND;
            if (!run.status().isLeasedAs(settle.getLeaseId())) {
                if (leases.countsLate(settle) && run.status().waitsAfterExpiry()) {
                    progress.set(run, Status.DONE);
                }
                leases.answer(run.from(), run.to(), settle, progress, result);
            } else if (run.status().frozenBy() == null) {
                if (endsLease) {
                    leases.ended(run, settle.getOutcome());
                }
                settle(run, settle, clockMs, entry, result);
            } else if (endsLease) {
                FrozenLeases.refuse(run, result);
            }
            done = run.to();
        }
        leases.answer(done, settle.getRange().getTo(), settle, progress, result);
        progress.raiseFloor();
    }

    /** Settles records whoever holds them. An accept also settles those that were delivered before, and that nobody holds. */
    void settleByOffset(QueueSettle settle, long clockMs, AppliedEntry entry, QueueResult.Builder result) {
        for (StatusRange run :
                progress.within(settle.getRange().getFrom(), settle.getRange().getTo())) {
            Status status = run.status();
            if (status.phase() == RunPhase.RUN_PHASE_LEASED && status.frozenBy() == null) {
                if (settle.getOutcome() != Outcome.OUTCOME_EXTEND) {
                    leases.ended(run, settle.getOutcome());
                }
                settle(run, settle, clockMs, entry, result);
            } else if (settle.getOutcome() == Outcome.OUTCOME_ACCEPT
                    && status.delivered() > 0
                    && status.frozenBy() == null) {
                progress.set(run, Status.DONE);
            }
        }
        progress.raiseFloor();
    }

    /** Settles records that the topic no longer has. Their holders can still accept them. */
    void removed(long from, long to) {
        for (StatusRange run : progress.within(from, to)) {
            if (run.status().phase() != RunPhase.RUN_PHASE_DEAD && run.status().frozenBy() == null) {
                if (run.status().phase() == RunPhase.RUN_PHASE_LEASED) {
                    leases.ended(run, Outcome.OUTCOME_ACCEPT);
                }
                progress.set(run, Status.DONE);
            }
        }
        progress.raiseFloor();
    }

    private void reportIfLast(StatusRange failing, int failuresMax, QueueResult.Builder result) {
        int failed = failing.status().failed() + 1;
        if (numbers != null && failed >= failuresMax) {
            result.addGivenUpBuilder()
                    .setRange(range(failing.from(), failing.to()))
                    .setFailed(failed);
        }
    }

    private void settle(
            StatusRange run, QueueSettle settle, long clockMs, AppliedEntry entry, QueueResult.Builder result) {
        if (numbers != null
                && settle.getOutcome() == Outcome.OUTCOME_RELEASE
                && run.status().leaseId() + 1 == leases.nextId()) {
            numbers.released(run);
        }
        switch (settle.getOutcome()) {
            case OUTCOME_ACCEPT -> progress.set(run, Status.DONE);
            case OUTCOME_RELEASE ->
                progress.set(
                        run,
                        settle.getUnseen()
                                ? run.status().unseen()
                                : run.status().released());
            case OUTCOME_EXTEND -> extend(run, settle, clockMs, result);
            case OUTCOME_REJECT -> failures.add(run, limit(1, settle), 0, entry, settle.getReason());
            case OUTCOME_RETRY -> {
                long dueMs = dueMs(clockMs, settle.getDelayMs());
                reportIfLast(run, settle.getFailuresMax(), result);
                failures.add(run, limit(settle.getFailuresMax(), settle), dueMs, entry, settle.getReason());
            }
            default -> throw new IllegalArgumentException("no outcome " + settle.getOutcomeValue());
        }
    }

    private static long dueMs(long clockMs, long delayMs) {
        return delayMs > 0 ? clockMs + delayMs : 0;
    }

    private static Failures.Limit limit(int failuresMax, QueueSettle settle) {
        DeathCause cause = settle.getOutcome() == Outcome.OUTCOME_REJECT
                ? DeathCause.DEATH_CAUSE_REJECTED
                : DeathCause.DEATH_CAUSE_FAILED;
        return Failures.Limit.of(
                failuresMax,
                settle.getDiscardDead(),
                settle.getParkDead(),
                Failures.routedAs(settle.getRoutesDead(), cause));
    }

    private void extend(StatusRange run, QueueSettle settle, long clockMs, QueueResult.Builder result) {
        Status status = run.status();
        long since = status.leasedMs() == Status.NO_TIME ? clockMs : status.leasedMs();
        long latest = settle.getLeaseTotalMaxMs() == 0 ? Long.MAX_VALUE : since + settle.getLeaseTotalMaxMs();
        long until = clockMs + settle.getDelayMs();
        if (until > latest && latest <= Math.max(clockMs, status.dueMs())) {
            result.addAtLimit(range(run.from(), run.to()));
        } else {
            progress.set(run, status.extended(since, Math.min(until, latest)));
        }
    }

    /** Ends the given leases if they are still live and overdue. */
    void expire(QueueExpire expire, long clockMs, AppliedEntry entry, QueueResult.Builder result) {
        Failures.Limit limit = Failures.Limit.of(
                expire.getFailuresMax(),
                expire.getDiscardDead(),
                expire.getParkDead(),
                Failures.routedAs(expire.getRoutesDead(), DeathCause.DEATH_CAUSE_FAILED));
        for (LeasedRange lease : expire.getLeasesList()) {
            for (StatusRange run :
                    progress.within(lease.getRange().getFrom(), lease.getRange().getTo())) {
                Status status = run.status();
                if (status.isLeasedAs(lease.getLeaseId()) && status.leaseEndMs() <= clockMs) {
                    leases.ended(run, Outcome.OUTCOME_UNSPECIFIED);
                    reportIfLast(run, limit.max(), result);
                    failures.add(run, limit, dueMs(clockMs, lease.getDelayMs()), entry, LEASE_RAN_OUT);
                }
            }
        }
        progress.raiseFloor();
    }

    /** Applies a decision to parked records. Does not change other records. */
    void decide(QueueDecide decide, QueueResult.Builder result) {
        for (OffsetRange range : decide.getRangesList()) {
            for (StatusRange run : progress.within(range.getFrom(), range.getTo())) {
                if (run.status().phase() == RunPhase.RUN_PHASE_PARKED) {
                    switch (decide.getDecision()) {
                        case PARKED_DECISION_RETRY ->
                            progress.set(run, run.status().forgiven());
                        case PARKED_DECISION_REJECT ->
                            failures.die(
                                    run,
                                    run.status(),
                                    Failures.routedAs(decide.getRoutesDead(), DeathCause.DEATH_CAUSE_REJECTED));
                        default -> progress.set(run, Status.DONE);
                    }
                    result.addDecided(range(run.from(), run.to()));
                }
            }
        }
        progress.raiseFloor();
    }

    /** Records that all dead records with lower numbers are in the dead-letter topic. */
    public void deadMoved(long belowNumber) {
        settleMoved(dead.moved(belowNumber));
    }

    void deadRouted(QueueDeadRouted answer) {
        settleMoved(dead.routed(answer));
    }

    private void settleMoved(List<DeadRecord> records) {
        for (DeadRecord moved : records) {
            StatusRange run = progress.runs().at(moved.getOffset());
            if (run != null && run.status().phase() == RunPhase.RUN_PHASE_DEAD) {
                progress.runs().set(moved.getOffset(), moved.getOffset() + 1, Status.DONE);
            }
        }
        progress.raiseFloor();
    }

    void deadTarget(long topicId, int epoch) {
        dead.target(topicId, epoch);
    }

    /** The result that a redrive would have. */
    public RedriveState canRedrive(long offset, long number, long startOfLog) {
        if (dead.wasRedriven(number)) {
            return RedriveState.REDRIVE_STATE_ALREADY;
        }
        if (!dead.wasMoved(number)) {
            return RedriveState.REDRIVE_STATE_UNKNOWN;
        }
        if (offset < startOfLog) {
            return RedriveState.REDRIVE_STATE_GONE;
        }
        if (!progress.phase(offset).equals(RunPhase.RUN_PHASE_DONE)) {
            return RedriveState.REDRIVE_STATE_UNKNOWN; // a seek has already made it ready again
        }
        return RedriveState.REDRIVE_STATE_REDRIVEN;
    }

    /** Makes a dead-lettered record ready again. Works once per dead letter. */
    RedriveState redrive(long offset, long number, long startOfLog) {
        RedriveState can = canRedrive(offset, number, startOfLog);
        if (can != RedriveState.REDRIVE_STATE_REDRIVEN) {
            return can;
        }
        dead.redriven(number);
        leases.reopened();
        progress.reopen(offset);
        return RedriveState.REDRIVE_STATE_REDRIVEN;
    }

    /** Records that a copy of a dead-lettered record is appended. Returns false if the dead letter was already redriven. */
    boolean redriveCopy(long number) {
        if (dead.wasRedriven(number) || !dead.wasMoved(number)) {
            return false;
        }
        dead.redriven(number);
        return true;
    }

    /** Settles records without delivering them, unless they are leased. */
    void discard(QueueDiscard discard, long endOfLog) {
        forBacklog(discard.getRangesList(), endOfLog, run -> progress.set(run, Status.DONE));
    }

    /** Makes dead letters of records, unless they are leased. */
    void drop(QueueDrop drop, AppliedEntry entry) {
        forBacklog(drop.getRangesList(), entry.stableOffset(), run -> failures.drop(run, drop, entry));
    }

    private void forBacklog(List<OffsetRange> ranges, long endOfLog, Consumer<StatusRange> change) {
        for (OffsetRange range : ranges) {
            long to = reach(range, endOfLog);
            for (StatusRange run : progress.within(range.getFrom(), to)) {
                RunPhase phase = run.status().phase();
                if (phase == RunPhase.RUN_PHASE_READY || phase == RunPhase.RUN_PHASE_WAITING) {
                    change.accept(run);
                }
            }
        }
        progress.raiseFloor();
    }

    /** Passes over a record that was just appended, without making earlier ones ready. */
    void passOver(long offset) {
        progress.addGap(offset, offset + 1);
    }

    /** Passes over the offsets that the log has skipped. */
    void passOver(SkippedOffsets skipped) {
        skipped.ranges().forEach(range -> progress.addGap(range.from(), range.until()));
    }

    /** Passes over the records of an aborted transaction, so that they hold neither the floor nor the counts. */
    void aborted(long from, long to) {
        if (progress.gapCount() < GAPS_MAX || from <= progress.next()) {
            progress.addGap(from, to);
        }
    }

    /**
     * Settles all matching unsettled records, including leased ones. If a member accepts such a record later, that succeeds, because the
     * result is the same.
     *
     * @return the number of records settled, by this call or by an earlier one with the same purge id
     */
    long purge(QueuePurge purge, long endOfLog) {
        Long before = purges.of(purge.getPurgeId());
        if (before != null) {
            return before;
        }
        long to = Math.min(purge.getBeforeOffset(), endOfLog);
        if (purge.getPhasesCount() == 0) {
            progress.reach(to);
        }
        long count = 0;
        for (StatusRange run : progress.within(progress.floor(), to)) {
            if (Purges.includes(purge, run.status())) {
                if (run.status().phase() == RunPhase.RUN_PHASE_LEASED) {
                    leases.ended(run, Outcome.OUTCOME_ACCEPT);
                }
                progress.set(run, Status.DONE);
                count += run.length();
            }
        }
        purges.add(purge.getPurgeId(), count);
        progress.raiseFloor();
        return count;
    }

    /** Resets the group to this offset. All leases end. Dead records that were not moved yet are still moved. */
    void seek(long offset) {
        endLeases(Long.MAX_VALUE);
        leases.reopened();
        progress.restart(offset);
        if (numbers != null) {
            numbers.restart(offset);
        }
    }

    /** Resets the group to a snapshot, like {@link #seek(long)}. A selective group still gets only what its leader keeps. */
    void seek(SettledOffsets snapshot, long endOfLog) {
        seek(snapshot.floor());
        progress.addGaps(snapshot.ranges());
        if (!isSelective) {
            progress.reachGaps(endOfLog);
        }
    }

    /** Settles ready records, and makes dead letters of some, as a backup has them. A repetition changes nothing. */
    void restore(QueueRestore part, long endOfLog) {
        part.getSettledList().forEach(range -> settleReady(range.getFrom(), Math.min(range.getTo(), endOfLog)));
        for (DeadRecord letter : part.getDeadList()) {
            if (letter.getOffset() < endOfLog && phase(letter.getOffset()) == RunPhase.RUN_PHASE_READY) {
                settleReady(letter.getOffset(), letter.getOffset() + 1);
                dead.add(letter.toBuilder());
            }
        }
        if (!isSelective) {
            progress.reachGaps(endOfLog);
        }
    }

    private void settleReady(long from, long to) {
        if (from < to) {
            for (StatusRange run : progress.within(from, to)) {
                if (run.status().phase() == RunPhase.RUN_PHASE_READY) {
                    progress.set(run, Status.DONE);
                }
            }
            progress.addGap(from, to);
        }
    }

    /** Treats all records before the log's new start offset as settled. */
    void trimmed(long startOfLog) {
        if (startOfLog > progress.floor()) {
            endLeases(startOfLog);
            progress.trim(startOfLog);
        }
    }

    /** Releases all leases but those of transactions, because their settlements may be lost. That does not count as a failure. */
    void recovered(Recovery recovery) {
        for (StatusRange run : progress.within(progress.floor(), progress.next())) {
            if (run.status().phase() == RunPhase.RUN_PHASE_LEASED
                    && run.status().frozenBy() == null) {
                leases.ended(run, Outcome.OUTCOME_UNSPECIFIED);
                progress.set(run, run.status().released());
            }
        }
        skipIds(recovery);
        dead.renumber(recovery);
    }

    void skipIds(Recovery recovery) {
        leases.created(recovery.ahead(leases.nextId()));
        dead.skipEpochs(recovery);
    }

    /** Ends the leases of records below this offset, without a settlement. */
    private void endLeases(long belowOffset) {
        for (StatusRange run : progress.within(progress.floor(), belowOffset)) {
            if (run.status().phase() == RunPhase.RUN_PHASE_LEASED) {
                leases.ended(run, Outcome.OUTCOME_UNSPECIFIED);
            }
        }
    }

    // ---- questions

    public long groupId() {
        return groupId;
    }

    boolean isSelective() {
        return isSelective;
    }

    public long floor() {
        return progress.floor();
    }

    /**
     * The first offset that the group still needs: that of a record that is not settled, or dead and not in the dead-letter topic yet. The
     * latter can be below the floor after a seek.
     */
    public long needed() {
        return Math.min(progress.floor(), dead.firstOffset());
    }

    public long next() {
        return progress.next();
    }

    /** Stays the same object while all settled records stay settled. Not replicated. */
    public Object epoch() {
        return progress.epoch();
    }

    public StatusMap runs() {
        return progress.runs();
    }

    /** The ranges in [from, to) that the group has yet to deliver for the first time. They are not in {@link #runs}. */
    public List<StatusRange> untouched(long from, long to) {
        return progress.untouched(from, to);
    }

    /** Offsets above {@link #next} that the group passes over. */
    public List<Range<Long>> gaps() {
        return List.copyOf(progress.gaps());
    }

    SettledOffsets settled() {
        return SettledOffsets.of(progress);
    }

    /** Null unless the group consumes a stream. */
    public @Nullable DeliveryNumbers numbers() {
        return numbers;
    }

    FrozenLeases frozen() {
        return frozen;
    }

    public DeadLetters dead() {
        return dead;
    }

    public RunPhase phase(long offset) {
        return progress.phase(offset);
    }

    /** Whether a record could be leased now. */
    public boolean hasReady(long clockMs, long endOfLog) {
        return progress.hasReady(clockMs, endOfLog);
    }

    // ---- rows

    /** The state without {@link #runs}, which have their own rows. */
    public QueueRow row() {
        QueueRow.Builder row = QueueRow.newBuilder().setGroupId(groupId).setSelective(isSelective);
        progress.addTo(row);
        leases.addTo(row);
        dead.addTo(row);
        purges.addTo(row);
        if (numbers != null) {
            row.setDeliveries(numbers.last()).setDeliveredUntil(numbers.deliveredUntil());
        }
        return row.build();
    }

    static QueueState of(QueueRow row) {
        QueueState state =
                new QueueState(row.getGroupId(), row.getFloor(), row.getFirstDeadNumber(), row.getSelective());
        state.progress.load(row);
        state.leases.load(row);
        state.dead.load(row);
        state.purges.load(row);
        state.numbers = row.hasDeliveries() ? new DeliveryNumbers(row.getDeliveries(), row.getDeliveredUntil()) : null;
        return state;
    }

    private static OffsetRange range(long from, long to) {
        return OffsetRange.newBuilder().setFrom(from).setTo(to).build();
    }

    /** Whether this node lacks memory for queue groups. It is not replicated, so only the decisions of a leader may depend on it. */
    public boolean isMemoryShort() {
        return isMemoryShort;
    }

    void setMemoryShort(boolean isShort) {
        isMemoryShort = isShort;
    }
}
