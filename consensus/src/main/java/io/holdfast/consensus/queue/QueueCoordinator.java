package io.holdfast.consensus.queue;

import io.holdfast.consensus.Activity;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueClose;
import io.holdfast.internal.v1.QueueExpire;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueReply;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a partition's queue groups. It receives the requests of members and decides which member gets which record. Only one
 * command is in flight at a time, so that each decision knows the result of the previous one. Requests that arrive meanwhile share the next
 * command ({@link CommandQueue}).
 *
 * <p>Any thread may call. The executor makes the decisions, because they may read from disk. Leases and settlements are in the replicated
 * {@link QueueTable}; waiting requests are lost when the leader changes.
 */
public final class QueueCoordinator {
    private static final int EXPIRIES_MAX = 1000;
    private static final CommandQueue.Limit LIMIT =
            new CommandQueue.Limit(100_000, "slow down: too many polls and settlements are waiting for this partition");
    /** While leases are open, the replicated clock is at most this far behind. */
    private static final long CLOCK_LAG_MS_MAX = 5_000;

    private final QueuePartition partition;
    private final QueuePolicies policies;
    private final RecordCache.View records;
    private final Executor executor;
    private final LeaderClock clock;
    private final SelectiveGroups selective;
    private final MemberDemand demand;
    private final BacklogSweeps sweeps;
    private final BacklogAdmission admission;
    private final Dispatcher dispatcher;
    private final LapsedMembers lapsed;
    private final ReadyWaiters waiters;
    private final StandingCredit credit;
    private final SettleRates rates = new SettleRates();
    private final QueueViews views;
    private final OperatorRequests operators;
    private final NonExpiringLeases kept;
    private final DeadLetterSource deadLetters;
    private final LastLeases lastLeases;
    private final CommandQueue<QueueRequest, QueueReply> requests;
    /** Whether {@link #tick} is needed: leases expire and retries become due as time passes. */
    private final Activity activity = new Activity();

    private final AtomicBoolean expiring = new AtomicBoolean();

    public QueueCoordinator(QueuePartition partition, QueueResources resources) {
        this(partition, resources, System::nanoTime);
    }

    QueueCoordinator(QueuePartition partition, QueueResources resources, LongSupplier nanoTime) {
        this.partition = partition;
        policies = resources.policies();
        executor = resources.executor();
        records = new RecordCache.View(resources.cache(), this::readIfThere, partition::isRemoved);
        clock = new LeaderClock(partition, nanoTime);
        selective = new SelectiveGroups(partition, this, resources);
        demand = new MemberDemand(partition::nowMs);
        sweeps = new BacklogSweeps(partition, this, records, resources);
        admission = new BacklogAdmission(sweeps, resources);

        dispatcher = new Dispatcher(
                partition,
                policies,
                records,
                clock,
                selective,
                resources.keyIndexes(),
                sweeps,
                demand,
                () -> new MemberTurns(resources.timer(), this::wake));
        lapsed = new LapsedMembers(clock::nowMs);
        waiters = new ReadyWaiters(partition, executor, resources.timer(), lapsed, this::canAcquire);
        credit = new StandingCredit(partition, dispatcher, records, waiters, resources.timer(), this::offer);
        views = new QueueViews(partition, dispatcher, selective, records, clock, waiters, rates);
        operators = new OperatorRequests(partition, this, policies, records);
        kept = new NonExpiringLeases(partition, this, dispatcher, clock, waiters);
        deadLetters = new DeadLetterSource(partition, this, records, executor);

        lastLeases = new LastLeases(partition, this, resources);
        requests = new CommandQueue<>(
                LIMIT,
                QueueTable.TYPE,
                QueueReply.parser(),
                partition.entries(),
                executor,
                resources.timer(),
                new QueueCommands(partition, dispatcher, clock, waiters, credit, records, activity));
    }

    private boolean canAcquire(long groupId, String member, MemberSelection selection) {
        return credit.hasRecordsFor(groupId, member) || dispatcher.canAcquire(groupId, member, selection);
    }

    private void offer(QueueRequest request) {
        requests.offer(request);
    }

    private LogSlice readIfThere(long offset, long untilOffset, int bytesMax) {
        try {
            return partition.read(offset, untilOffset, bytesMax);
        } catch (Refusal e) {
            if (e.reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) { // the record was trimmed meanwhile
                return LogSlice.empty(offset);
            }
            throw e;
        }
    }

    // ---- requests of members

    /**
     * Leases records to a member. Completes with an empty list if there are none for it, and fails with {@link
     * Refusal#SEARCHING} if the leader does not know that yet.
     *
     * @param early whether to wait for records that are currently being appended, which takes as long as one Raft entry
     */
    public CompletableFuture<List<LeasedRecord>> acquire(
            long groupId, String member, AcquireTerms terms, boolean early) {
        QueueRequest.Acquire acquire =
                new QueueRequest.Acquire(groupId, member, terms, early, new CompletableFuture<>());
        QueuePolicy policy = policies.of(groupId);
        dispatcher.seen(groupId, policy, member, terms.selection());
        if (terms.credit() == null || policy == null || policy.isExclusive()) { // even an empty answer takes its turn
            return select(acquire);
        }
        return CompletableFuture.supplyAsync(() -> credit.tryAnswer(acquire), executor)
                .thenCompose(isAnswered -> isAnswered ? acquire.result() : select(acquire));
    }

    private CompletableFuture<List<LeasedRecord>> select(QueueRequest.Acquire acquire) {
        long groupId = acquire.groupId();
        QueuePolicy policy = policies.of(groupId);
        MatchSearch search = selective.of(groupId, policy);
        if (policy != null && policy.backlog().dropsOldest()) { // such a group has no filter
            sweeps.whenSwept(groupId).thenRun(() -> requests.offer(acquire));
            return acquire.result();
        }
        if (policy == null || search == null) {
            requests.offer(acquire);
            return acquire.result();
        }
        long endOfLog = partition.stableOffset();
        CompletableFuture<Void> searched = policy.isPrioritized()
                ? search.proceed()
                : search.proceed(acquire.terms().recordsMax(), 1);
        return searched.handle((ok, failure) ->
                        failure != null || search.hasReached(endOfLog) ? failure : Dispatcher.searching())
                .thenCompose(failure -> {
                    requests.offer(
                            acquire); // records that were found earlier, and retries, do not depend on this search
                    return acquire.result()
                            .thenCompose(leased -> failure == null || !leased.isEmpty()
                                    ? CompletableFuture.completedFuture(leased)
                                    : CompletableFuture.failedFuture(failure));
                });
    }

    /**
     * Writes an operation.
     *
     * @param operation creates the operation from the state that includes all earlier operations; returns null if there is nothing to do
     */
    CompletableFuture<QueueResult> change(Function<QueueTable, @Nullable QueueOperation> operation) {
        return change(operation, false);
    }

    /** @param isPatient whether the operation may wait briefly to share an entry with appends, if appends are frequent */
    CompletableFuture<QueueResult> change(Function<QueueTable, @Nullable QueueOperation> operation, boolean isPatient) {
        QueueRequest.Change change = new QueueRequest.Change(operation, isPatient, new CompletableFuture<>());
        requests.offer(change);
        return change.result();
    }

    /**
     * Completes when there are records for a member. If the terms allow it and the member has its turn, it completes with
     * records that were leased while they were appended. Otherwise it completes with an empty list, and the member should acquire. Cancel
     * the future to stop waiting; records leased meanwhile are released.
     */
    public CompletableFuture<List<LeasedRecord>> whenReady(long groupId, String member, AcquireTerms terms) {
        dispatcher.seen(groupId, policies.of(groupId), member, terms.selection());
        boolean wasAwaited = credit.awaitsAppends();
        ReadyWaiters.Waiter waiter = new ReadyWaiters.Waiter(groupId, member, terms);
        credit.waits(waiter);
        turns(groupId, terms).ifPresent(line -> line.waits(member, waiter.ready));
        CompletableFuture<List<LeasedRecord>> ready = waiters.add(waiter);
        demand.waits(groupId, member, ready);
        if (!wasAwaited
                && partition.entries().appendBytes()
                        > 0) { // otherwise small appends would wait for the next command although a member waits for
            // them
            executor.execute(partition.entries()::proposeAppends);
        }
        return ready;
    }

    Optional<MemberTurns> turns(long groupId, AcquireTerms terms) {
        return dispatcher.turns(groupId, policies.of(groupId), terms.selection());
    }

    /** Writes an operation with the next appends, if the group's records arrive steadily. */
    private CompletableFuture<QueueResult> changeLater(
            Function<QueueTable, @Nullable QueueOperation> operation, boolean isPatient) {
        QueueRequest.Change change = new QueueRequest.Change(operation, isPatient, new CompletableFuture<>());
        if (isPatient && credit.leasesEvery(CommandQueue.DEFERRAL_MAX)) {
            requests.defer(change);
        } else {
            requests.offer(change);
        }
        return change.result();
    }

    /** Releases leases, as their member could do itself. */
    public void release(long groupId, List<LeasedRecord> leased) {
        settle(
                groupId,
                leased.stream()
                        .map(record -> LeaseSettlement.newBuilder()
                                .setOffset(record.offset())
                                .setLeaseId(record.leaseId())
                                .setOutcome(Outcome.OUTCOME_RELEASE)
                                .setUnseen(record.leaseMs() == NonExpiringLeases.LEASE_MS)
                                .build())
                        .toList());
    }

    /**
     * Settles leased records.
     *
     * @param settlements all of this partition, with valid outcomes
     * @return for each settlement the reason why it was refused, or empty if it was accepted; one request can contain both
     */
    public CompletableFuture<List<Optional<Throwable>>> settle(long groupId, List<LeaseSettlement> settlements) {
        return settle(groupId, settlements, null);
    }

    /** @param transaction freezes the leases until it ends; all outcomes must then be accept. Null for none */
    public CompletableFuture<List<Optional<Throwable>>> settle(
            long groupId, List<LeaseSettlement> settlements, @Nullable TransactionStamp transaction) {
        return settle(groupId, settlements, transaction, this::change);
    }

    /** For settlements that no client waits for. */
    public CompletableFuture<List<Optional<Throwable>>> settleLater(long groupId, List<LeaseSettlement> settlements) {
        return settle(groupId, settlements, null, this::changeLater);
    }

    private CompletableFuture<List<Optional<Throwable>>> settle(
            long groupId,
            List<LeaseSettlement> settlements,
            @Nullable TransactionStamp transaction,
            Settlements.Writer writer) {
        dispatcher.selections.settling(groupId, settlements);
        QueuePolicy policy = policies.of(groupId);
        return policy == null
                ? CompletableFuture.failedFuture(Dispatcher.noSuchGroup())
                : Settlements.write(
                                policy.consumer() == null
                                        ? writer
                                        : (operation, isPatient) -> writer.change(operation, isPatient)
                                                .thenApply(result -> reported(groupId, result)),
                                groupId,
                                policy,
                                lastLeases.appliesTo(groupId, policy),
                                settlements,
                                transaction)
                        .thenApply(failures -> {
                            rates.count(groupId, settlements, failures);
                            return failures;
                        });
    }

    private QueueResult reported(long groupId, QueueResult result) {
        result.getGivenUpList().forEach(records -> policies.gaveUp(groupId, records));
        return result;
    }

    /** Reports on the state of groups and records. */
    public QueueViews views() {
        return views;
    }

    /** Changes groups for operators. */
    public OperatorRequests operators() {
        return operators;
    }

    public SnapshotRequests snapshots() {
        return new SnapshotRequests(partition, this, policies);
    }

    public NonExpiringLeases kept() {
        return kept;
    }

    public StandingCredit credit() {
        return credit;
    }

    public SelectiveGroups selective() {
        return selective;
    }

    public DeadLetterSource deadLetters() {
        return deadLetters;
    }

    /** Records whether a group has consumers that are bound to this partition. A new leader begins without any. */
    public void setBound(long groupId, boolean isBound) {
        if (dispatcher.setBound(groupId, isBound)) {
            wake();
        }
    }

    public MemberDemand demand() {
        return demand;
    }

    public BacklogSweeps sweeps() {
        return sweeps;
    }

    public BacklogAdmission admission() {
        return admission;
    }

    // ---- leadership

    /** Called when this replica has become the leader. */
    public void leads() {
        clock.start();
        activity.changed(); // the first tick determines whether more are needed
    }

    /** Called when this replica has stopped leading, or is being closed. The call can be late: the replica may lead again. */
    public void follows(Refusal refusal) {
        requests.refuseWaiting(refusal);
        waiters.fail(refusal);
        credit.follows();
        dispatcher.clear();
        rates.clear();
    }

    /** Whether {@link #tick} is needed. */
    public boolean isActive() {
        return activity.isActive() || dispatcher.selections.hasOpenOffers();
    }

    /** Ends overdue leases and notifies members when retries are due. Call it several times per second while {@link #isActive}. */
    public void tick() {
        long changes = activity.changes();
        if (!partition.leads()) {
            activity.calm(changes);
            return;
        }
        long now = clock.nowMs();
        List<Long> overdue = new ArrayList<>();
        List<Long> deleted = new ArrayList<>();
        boolean[] timed = new boolean[1];
        boolean[] ready = new boolean[1];
        long endOfLog = partition.stableOffset();
        partition.ask(table -> {
            timed[0] = table.isActive();
            for (QueueState state : table.states()) {
                ready[0] |= state.hasReady(now, endOfLog);
                if (policies.isDeleted(state.groupId())) {
                    deleted.add(state.groupId());
                } else if (!state.runs().overdue(now, 1).isEmpty()) {
                    overdue.add(state.groupId());
                }
            }
            return null;
        });
        dispatcher.tick();
        deleted.forEach(dispatcher::forget);
        deleted.forEach(rates::forget);
        deleted.forEach(groupId -> change(table ->
                operation(groupId).setClose(QueueClose.getDefaultInstance()).build()));
        if (!overdue.isEmpty()) {
            expire(overdue);
        }
        if (timed[0] && clock.lagMs() > CLOCK_LAG_MS_MAX) {
            requests.offer(new QueueRequest.Time(new CompletableFuture<>()));
        }
        boolean hasUncollected = credit.tick();
        if (!timed[0] && !hasUncollected && deleted.isEmpty() && requests.isIdle()) {
            activity.calm(changes);
            records.forget();
        }
        if (ready[0] || !deleted.isEmpty()) {
            waiters.wake();
        }
    }

    private void expire(List<Long> groupIds) {
        if (!expiring.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture.allOf(groupIds.stream().flatMap(this::expire).toArray(CompletableFuture[]::new))
                .whenComplete((ok, failure) -> expiring.set(false));
    }

    private Stream<CompletableFuture<QueueResult>> expire(long groupId) {
        QueuePolicy policy = policies.of(groupId);
        boolean leavesLast = policy != null && lastLeases.appliesTo(groupId, policy);
        if (policy != null && leavesLast) {
            lastLeases.expire(groupId, policy, clock.nowMs());
        }
        return Stream.of(true, false)
                .map(alone -> change(table -> expiry(table, groupId, alone, leavesLast))
                        .thenApply(result -> reported(groupId, result)));
    }

    /**
     * Ends overdue leases.
     *
     * @param alone whether to end leases of records that were their member's only record. Of several records, any one could have crashed
     *     the member. Such records are therefore not dead-lettered, but each is next leased alone
     * @param leavesLast whether {@link LastLeases} ends the last lease of a record
     */
    private @Nullable QueueOperation expiry(QueueTable table, long groupId, boolean alone, boolean leavesLast) {
        QueueState state = table.state(groupId);
        QueuePolicy policy = policies.of(groupId);
        if (state == null || policy == null) {
            return null;
        }
        QueueExpire.Builder expire = policy.expiry();
        if (!alone && policy.consumer() == null) {
            expire.setFailuresMax(Integer.MAX_VALUE);
        }
        for (StatusRange run : state.runs()
                .overdue(clock.nowMs(), EXPIRIES_MAX, status -> !(leavesLast && policy.isLastDelivery(status)))) {
            if (run.status().alone() == alone) {
                lapsed.add(groupId, run.status().member());
                expire.addLeases(LeasedRange.newBuilder()
                        .setRange(OffsetRange.newBuilder().setFrom(run.from()).setTo(run.to()))
                        .setLeaseId(run.status().leaseId())
                        .setDelayMs(policy.expiryDelay(run.status().failed())));
            }
        }
        return expire.getLeasesCount() == 0
                ? null
                : operation(groupId).setExpire(expire).build();
    }

    static QueueOperation.Builder operation(long groupId) {
        return QueueOperation.newBuilder().setGroupId(groupId);
    }

    /** Notifies the members for which there are records now. Needed if the group's policy has changed, or a transaction has ended. */
    public void wake() {
        waiters.wake();
    }

    /**
     * Notifies members that have waited for some time although there are records for them. This corrects missed notifications.
     *
     * @return the number of members notified
     */
    public int wakeStalled() {
        return waiters.wakeStalled(System.nanoTime());
    }

    /** Number of members that wait here. */
    public int waiters() {
        return waiters.count();
    }
}
