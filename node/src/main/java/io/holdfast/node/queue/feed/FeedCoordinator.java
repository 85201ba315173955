package io.holdfast.node.queue.feed;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.queue.LeasedRecord;
import io.holdfast.consensus.queue.MemberDemand;
import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.queue.StandingCredit;
import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.HeldLeases;
import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.RollCallResponse;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.metadata.Tenure;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the feeds of one queue group at the leader of one partition. It outlasts hibernation, and is not stored: in each term it first
 * asks all nodes for their feeds, and each feed for the leases that it knows of. Any thread.
 */
final class FeedCoordinator {
    /** Shorter than the silence after which the member of an exclusive group loses its turn. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    /** A feed with consumers calls much more often. */
    private static final int SILENT_TICKS_MAX = 60;

    private static final TakeResponse NEEDS_HELD =
            TakeResponse.newBuilder().setNeedsHeld(true).build();

    /** The rest of the node. */
    interface Context {
        /** The group with its current settings. */
        GroupRow group();

        /** Never fails. Has the answers of the nodes that gave one. It makes the bound feeds attend again. */
        CompletableFuture<Map<Integer, RollCallResponse>> rollCall();

        boolean isGone(String member);

        /** Releases the leases of the feeds that have gone. */
        CompletableFuture<Void> releaseGone(ReplicaQueues queues);

        CompletableFuture<?> lastConsumerLeft();

        /** Called about once per second while the group has consumers. */
        void used();

        /** See {@link Tenure#of}. */
        long tenure();
    }

    private final long groupId;
    private final PartitionReplica replica;
    private final Context node;
    private final FeedExecutor serial;
    private final FeedStates feedStates = new FeedStates();
    private final FeedSchedulers scheduler;
    private final StickyFeeds sticky;
    private final DominantFeed dominant;
    private final QueueUsage usage;

    /** Calls that wait for the roll call. */
    private final List<Runnable> delayed = new ArrayList<>();

    private long term = -1;
    private boolean isCallingRoll;
    private boolean hadConsumers;
    /** How many seeks and other changes of the position are running. */
    private int changes;

    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);

    /** The feed that has the turn of an exclusive group at the queue coordinator. */
    private @Nullable FeedState active;

    FeedCoordinator(long groupId, PartitionReplica replica, Context node, FeedExecutor serial) {
        this.groupId = groupId;
        this.replica = replica;
        this.node = node;
        this.serial = serial;
        scheduler = new FeedSchedulers(new QueueSource(), serial);
        sticky = new StickyFeeds(node, serial::nanoTime);
        dominant = new DominantFeed(serial, this::holdsRecords, this::consumersChanged);
        usage = new QueueUsage(groupId, this, feedStates, serial, node::tenure);
    }

    PartitionReplica replica() {
        return replica;
    }

    QueueUsage usage() {
        return usage;
    }

    /** Of the last roll call. Only within a {@link #call}. */
    long term() {
        return term;
    }

    CompletableFuture<AttendResponse> attend(AttendRequest request) {
        return call(() -> {
            Attendance attendance = request.getAttendance();
            FeedState feedState = feedStates.of(attendance.getMember());
            if (attendance.getTerms().hasBound() && attendance.getConsumers() > 0) {
                if (feedState.isSought || QueuePolicy.excludes(node.group().getConfig(), request.getPartition())) {
                    return CompletableFuture.completedFuture(
                            AttendResponse.newBuilder().setSought(true).build());
                }
                if (changes > 0) {
                    throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again in a moment: a seek is running");
                }
            }
            if (feedStates.conflicts(attendance, request.getPartition())) {
                return CompletableFuture.completedFuture(
                        AttendResponse.newBuilder().setConflict(true).build());
            }
            if (attendance.getVersion() >= feedState.attendance.getVersion()) {
                noteDemand(feedState, attendance);
                feedState.attendance = attendance;
                reportShare(feedState);
            }
            hadConsumers |= request.getConsumerLeft();
            CompletableFuture<?> noted = consumersChanged();
            if (request.getConsumerLeft()) {
                noted = CompletableFuture.allOf(noted, credit().revoke(groupId, feedState.member));
            }
            CompletableFuture<Boolean> isReconciled = request.hasHeld()
                    ? reconcile(feedState, request.getHeld())
                    : CompletableFuture.completedFuture(feedState.isReconciled);
            AttendResponse.Builder response =
                    AttendResponse.newBuilder().setNeedsOwnFeeds(sticky.mustMove(feedState, List.of()));
            if (feedState.isBound() && isExclusive()) {
                response.setActive(feedState == active);
            }
            return noted.thenCombine(
                    isReconciled, (ok, is) -> response.setNeedsHeld(!is).build());
        });
    }

    private void reportShare(FeedState feedState) {
        StickyFeeds.report(feedState, dominant.isStandby(feedState), kept(), groupId);
    }

    /** A new consumer gets the records that arrive before its first request, even if they would expire at once. */
    private void noteDemand(FeedState feedState, Attendance next) {
        MemberDemand demand = replica.queues().coordinator().demand();
        if (next.getConsumers() == 0) {
            demand.left(groupId, feedState.member);
        } else if (next.getConsumers() > feedState.attendance.getConsumers()) {
            demand.expect(groupId, feedState.member);
        }
    }

    /** Releases the leases whose answers the feed has never received. Completes with false if a later list has replaced this one. */
    private CompletableFuture<Boolean> reconcile(FeedState feedState, HeldLeases held) {
        if (held.getEpoch() <= feedState.epoch) {
            return CompletableFuture.completedFuture(false);
        }
        feedState.epoch = held.getEpoch();
        feedState.isReconciled = false;
        scheduler.end((other, take) -> other == feedState);
        long begunTerm = term;
        CompletableFuture<Void> released =
                feedState.busy.thenCompose(ok -> barrier()).thenCompose(ok -> releaseUnknown(feedState, held));
        feedState.busyWith(released);
        return released.thenApplyAsync(
                ok -> {
                    boolean isCurrent = feedState.epoch == held.getEpoch() && term == begunTerm;
                    feedState.isReconciled |= isCurrent;
                    return isCurrent;
                },
                serial::execute);
    }

    private CompletableFuture<Void> releaseUnknown(FeedState feedState, HeldLeases held) {
        List<LeasedRange> unknown = kept().leasesOf(holder(feedState), held.getLeasesList());
        return unknown.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : replica.queues().whenActive().thenCompose(ok -> kept().release(groupId, unknown, true));
    }

    CompletableFuture<TakeResponse> take(TakeRequest request) {
        return call(() -> {
            FeedState feedState = feedStates.of(request.getMember());
            if (!feedState.isReconciled || feedState.isSought || feedState.epoch != request.getEpoch()) {
                return CompletableFuture.completedFuture(NEEDS_HELD);
            }
            if (isOutdated(feedState, request)) {
                return CompletableFuture.completedFuture(TakeResponse.getDefaultInstance());
            }
            if (mustMove(feedState, request, List.of())) {
                return CompletableFuture.completedFuture(response(feedState, request, List.of()));
            }
            usage.used();
            CompletableFuture<List<LeasedRecord>> leased = scheduler.take(feedState, request);
            feedState.busyWith(leased);
            return leased.handle((records, failure) -> {
                if (failure == null) {
                    return response(feedState, request, records);
                }
                long needed = AcquireTerms.neededBytes(failure);
                if (needed == 0) {
                    throw new CompletionException(failure);
                }
                return response(feedState, request, List.of()).toBuilder()
                        .setNeededBytes(needed)
                        .build();
            });
        });
    }

    private boolean mustMove(FeedState feedState, TakeRequest take, List<LeasedRecord> records) {
        return take.getMode() != TakeMode.TAKE_MODE_GET && sticky.mustMove(feedState, records);
    }

    private static boolean isOutdated(FeedState feedState, TakeRequest take) {
        return take.getMode() != TakeMode.TAKE_MODE_GET && take.getVersion() < feedState.attendance.getVersion();
    }

    private TakeResponse response(FeedState feedState, TakeRequest request, List<LeasedRecord> records) {
        TakeResponse.Builder response =
                TakeResponse.newBuilder().setNeedsOwnFeeds(mustMove(feedState, request, records));
        for (LeasedRecord leased : records) {
            response.addRecords(TakenRecord.newBuilder()
                    .setOffset(leased.offset())
                    .setLeaseId(leased.leaseId())
                    .setDelivered(leased.delivered())
                    .setFailed(leased.failed())
                    .setRecord(RecordConversion.toApi(leased.record())));
        }
        if (isExclusive() && feedState != active) {
            kept().left(holder(feedState)); // a get takes the turn even if it finds nothing
        }
        if (records.isEmpty()) {
            return response.build();
        }
        if (isExclusive()) {
            response.setActiveId(
                    feedState == active ? feedState.attendance.getCandidate().getId() : Feed.NOBODY);
        }
        return request.getMode() == TakeMode.TAKE_MODE_GET
                ? response.setRemaining(progress().getReady()).build()
                : response.setHasMore(kept().hasReady(groupId) || credit().hasRecordsFor(groupId, feedState.member))
                        .build();
    }

    /**
     * Ends the consumers of the bound feeds, and admits no new ones until the seek has ended. It does not wait for a roll call, which a
     * silent node delays: the feeds that it finds are dismissed before their first call.
     */
    <T> CompletableFuture<T> fenced(Supplier<CompletableFuture<T>> seek) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            changes++;
                            callRollIfDue();
                            if (isCallingRoll) {
                                delayed.add(0, this::dismissBound);
                            }
                            dismissBound();
                            return feedStates.all().stream()
                                    .filter(FeedState::isBound)
                                    .map(feedState -> feedState.busy)
                                    .toArray(CompletableFuture<?>[]::new);
                        },
                        serial::execute)
                .thenCompose(CompletableFuture::allOf)
                .thenComposeAsync(ok -> seek.get(), serial::execute)
                .whenCompleteAsync((result, failure) -> changes--, serial::execute);
    }

    private void dismissBound() {
        List<FeedState> bound =
                feedStates.all().stream().filter(FeedState::isBound).toList();
        bound.forEach(feedState -> feedState.isSought = true);
        scheduler.end((feedState, take) -> feedState.isSought);
        if (!bound.isEmpty()) {
            node.rollCall();
        }
    }

    /** Runs changes one by one, and admits no bound consumer meanwhile. Each gets the number of consumers. */
    CompletableFuture<Void> inTurn(IntFunction<CompletableFuture<Void>> change) {
        return call(() -> {
            changes++;
            CompletableFuture<Void> done = lastChange
                    .thenComposeAsync(ok -> change.apply(feedStates.consumers()), serial::execute)
                    .whenCompleteAsync((ok, failure) -> changes--, serial::execute);
            lastChange = done.exceptionally(ofItsCaller -> null);
            return done;
        });
    }

    /** Call it about once per second. */
    void tick() {
        serial.run(() -> {
            usage.noteTenure();
            if (!isCallingRoll) {
                feedStates.all().forEach(feedState -> feedState.silentTicks++);
                removeGone();
                feedStates.all().stream().filter(FeedState::isUnusedWithTerms).forEach(feedStates::remove);
                scheduler.endOlderThan(WAIT);
                if (hadConsumers) {
                    node.used();
                }
            }
        });
    }

    /** Sends the waiting feeds away, because this node no longer leads, or the group was deleted. */
    void close() {
        serial.run(() -> scheduler.end((feedState, take) -> true));
    }

    // ---- the feeds

    /** Runs work as a task, when the feeds of this term are known. */
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(ok -> {
            usage.checkOpen();
            removeGone();
            return work.get();
        });
        serial.run(() -> {
            callRollIfDue();
            if (isCallingRoll) {
                delayed.add(() -> turn.complete(null));
            } else {
                turn.complete(null);
            }
        });
        return result;
    }

    private void callRollIfDue() {
        if (isCallingRoll || replica.queues().term() == term) {
            return;
        }
        term = replica.queues().term();
        isCallingRoll = true;
        feedStates.all().forEach(feedState -> feedState.isReconciled = false);
        scheduler.end((feedState, take) -> true);
        // After a restart, the messages of the earlier process come before later ones.
        CompletableFuture<Void> released =
                barrier().thenCompose(ok -> node.releaseGone(replica.queues())).exceptionally(leftToTheSweep -> null);
        node.rollCall()
                .thenCombine(released, (answers, ok) -> answers)
                .thenAccept(answers -> serial.run(() -> {
                    answers.forEach(this::answered);
                    isCallingRoll = false;
                    List<Runnable> calls = List.copyOf(delayed);
                    delayed.clear();
                    consumersChanged();
                    calls.forEach(Runnable::run);
                }));
    }

    private void answered(int nodeId, RollCallResponse answer) {
        List<RollCallResponse> feeds = Stream.concat(Stream.of(answer), answer.getOthersList().stream())
                .toList();
        Set<String> members =
                feeds.stream().map(feed -> feed.getAttendance().getMember()).collect(Collectors.toSet());
        for (FeedState feedState : feedStates.all()) {
            FeedName name = FeedName.parse(feedState.member);
            if (name != null && name.node() == nodeId && !members.contains(feedState.member)) {
                feedState.attendance = Attendance.getDefaultInstance();
            }
        }
        feeds.forEach(this::resume);
    }

    private void resume(RollCallResponse answer) {
        Attendance attendance = answer.getAttendance();
        if (answer.hasAttendance()) {
            FeedState feedState = feedStates.of(attendance.getMember());
            if (attendance.getVersion() >= feedState.attendance.getVersion()) {
                feedState.attendance = attendance;
                reportShare(feedState);
                if (answer.getActive()) {
                    feedStates.resume(feedState);
                }
            }
        }
    }

    private void removeGone() {
        for (FeedState feedState : feedStates.all()) {
            if (feedState.silentTicks > SILENT_TICKS_MAX || node.isGone(feedState.member)) {
                if (feedState.isSticky()) {
                    kept().left(holder(feedState));
                }
                feedStates.remove(feedState);
                scheduler.end((other, take) -> other == feedState);
                consumersChanged();
            }
        }
    }

    /** Completes when the consequences are carried out. It never fails. */
    private CompletableFuture<?> consumersChanged() {
        FeedState before = active;
        active = feedStates.active();
        boolean hasOtherDominant = dominant.consumersChanged(feedStates.all());
        sticky.consumersChanged(feedStates.all());
        replica.queues().coordinator().setBound(groupId, feedStates.hasBoundConsumer());
        scheduler.end((feedState, take) -> isOutdated(feedState, take) || mustMove(feedState, take, List.of()));
        if (hasOtherDominant) {
            feedStates.all().forEach(this::reportShare);
            feedStates.all().stream()
                    .filter(dominant::isStandby)
                    .forEach(standby -> credit().revoke(groupId, standby.member));
        }
        if (before != null && before != active) {
            before.busy.thenRun(() -> kept().left(holder(before)));
            if (isExclusive() && active != null && (before.isBound() || active.isBound())) {
                scheduler.end((feedState, take) -> feedState == before);
                node.rollCall();
            }
        }
        boolean hasConsumers = feedStates.consumers() > 0;
        boolean hasLastLeft = hadConsumers && !hasConsumers;
        if (hadConsumers || hasConsumers) {
            usage.used();
        }
        hadConsumers = hasConsumers;
        return hasLastLeft ? node.lastConsumerLeft() : CompletableFuture.completedFuture(null);
    }

    // ---- the partition

    CompletableFuture<?> barrier() {
        return GrpcFutures.outsideRequest(() -> FutureFailures.caught(replica::quietBarrier));
    }

    private boolean isExclusive() {
        return node.group().getConfig().getOrder() == QueueOrder.QUEUE_ORDER_EXCLUSIVE;
    }

    QueuePartition progress() {
        return replica.queues().coordinator().views().counts(groupId);
    }

    private StandingCredit credit() {
        return replica.queues().coordinator().credit();
    }

    private NonExpiringLeases kept() {
        return replica.queues().coordinator().kept();
    }

    private boolean holdsRecords(FeedState feedState) {
        try {
            return kept().holders().contains(holder(feedState));
        } catch (Refusal closed) { // a hibernated partition has no leases
            return false;
        }
    }

    private NonExpiringLeases.Holder holder(FeedState feedState) {
        return new NonExpiringLeases.Holder(groupId, feedState.member);
    }

    private final class QueueSource implements FeedScheduler.Source {
        @Override
        public CompletableFuture<List<LeasedRecord>> acquire(String member, AcquireTerms terms, boolean early) {
            return GrpcFutures.outsideRequest(
                    () -> FutureFailures.caught(() -> replica.queues().acquire(groupId, member, terms, early)));
        }

        @Override
        public CompletableFuture<List<LeasedRecord>> whenReady(String member, AcquireTerms terms) {
            return FutureFailures.caught(() -> replica.queues().whenReady(groupId, member, terms));
        }

        @Override
        public void endWait(CompletableFuture<List<LeasedRecord>> wait) {
            kept().endWait(wait);
        }

        @Override
        public long ready() {
            try {
                return kept().ready(groupId);
            } catch (Refusal closed) { // the acquire activates the partition, or gets the error
                return 0;
            }
        }

        @Override
        public boolean mayTake(FeedState feedState) {
            return (isExclusive() ? feedState == active : !dominant.mustWait(feedState)) && !sticky.mustWait(feedState);
        }

        @Override
        public boolean isLeasingTo(FeedState feedState) {
            return credit().isLeasingTo(groupId, feedState.member);
        }

        @Override
        public boolean limitsMembers() {
            return node.group().getConfig().getMemberInFlightMax() > 0;
        }
    }
}
