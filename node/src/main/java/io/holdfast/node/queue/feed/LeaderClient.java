package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.AttendRequest;
import io.holdfast.internal.v1.AttendResponse;
import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.HeldLeases;
import io.holdfast.internal.v1.RollCallResponse;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.internal.v1.TakeResponse;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.node.message.Credit;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseRecipient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a feed to the leader of one partition. It keeps the leader informed of the consumers, and has one take in flight for them.
 * After a failure it cannot know what the leader has leased to it, so it sends the list of its leases before it takes again. Only the tasks
 * of the feed use it.
 */
final class LeaderClient {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A client that takes nothing calls this often, so that it notices a new leader. */
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Feed feed;
    final int partition;
    final PendingDrains drains = new PendingDrains();

    /** How many messages the consumers have returned. Any thread. */
    final AtomicLong returns = new AtomicLong();

    /** How many of these the leader had got back when the last take began. */
    long returnsBeforeTake;

    private final FeedExecutor serial;
    private final FeedSettlements settlements;
    private final List<PendingGet> gets = new ArrayList<>();
    private final TakeMemory memory;
    private final List<PendingRemoval> removals = new ArrayList<>();

    /** The last one that a leader has recorded. The roll call reads it from any thread, like {@link #activeId}. */
    private volatile @Nullable Attendance recorded;

    private volatile long activeId;

    /** Whether a roll call has come since the last attendance was sent. Its answer may have replaced that attendance at the leader. */
    private volatile boolean hadRollCall;

    private long epoch;
    private boolean needsHeld = true;
    private boolean isAttending;
    private boolean isPaused;
    private boolean lacksMemory;
    private int getsInFlight;
    private long calledNanos;
    private long attendedNanos;

    /** The take in flight for the consumers. */
    private @Nullable TakeRequest taking;

    /**
     * Whether records are probably ready. A take then reserves credit and does not wait. Otherwise it waits and reserves nothing, so that
     * the consumers of other queues can use shared credit meanwhile.
     */
    private boolean hasBacklog = true;

    private record PendingRemoval(long version, CompletableFuture<Void> done) {}

    LeaderClient(Feed feed, int partition, FeedExecutor serial) {
        this.feed = feed;
        this.partition = partition;
        this.serial = serial;
        memory = new TakeMemory(feed.wakeUp);
        settlements = new FeedSettlements(feed.groupId, partition, feed.leaders, serial, feed::proceed);
    }

    Feed feed() {
        return feed;
    }

    FeedSettlements settlements() {
        return settlements;
    }

    /** Any thread. */
    RollCallResponse rollCall() {
        hadRollCall = true;
        if (feed.terms.hasBound()) {
            feed.wakeUp.run();
        }
        Attendance known = recorded;
        return known == null
                ? RollCallResponse.getDefaultInstance()
                : RollCallResponse.newBuilder()
                        .setAttendance(known)
                        .setActive(known.hasCandidate() && known.getCandidate().getId() == activeId)
                        .build();
    }

    /** Makes the calls that are due. */
    void proceed() {
        settlements.send();
        completeRemovals();
        if (needsHeld || settlements.isReturning()) {
            freeUnusedMemory();
        }
        if (isPaused) {
            return;
        }
        boolean mayReconcile = needsHeld && taking == null && getsInFlight == 0;
        if (!isAttending && (mayReconcile || recordedVersion() < feed.registered.version() || isCallDue())) {
            attend(mayReconcile);
        }
        if (!needsHeld && !settlements.isReturning()) {
            gets.removeIf(this::trySend);
            if (taking == null) {
                take();
            }
        }
    }

    /** The leader may not answer for long. */
    private void freeUnusedMemory() {
        Stream.concat(Stream.of(memory), gets.stream().map(get -> get.memory))
                .filter(one -> !one.isWaiting())
                .forEach(TakeMemory::cancel);
    }

    /** Whether the next take leases records at once, so that settlements can share its entry. */
    boolean expectsEntry() {
        return hasBacklog && taking == null;
    }

    private long recordedVersion() {
        Attendance known = recorded;
        return known == null ? 0 : known.getVersion();
    }

    private boolean isCallDue() {
        if (feed.terms.hasBound()
                && !feed.registered.isEmpty()) { // only an attendance brings news, and a roll call can get lost
            return hadRollCall || serial.nanoTime() - attendedNanos > CALL_NANOS;
        }
        return taking == null
                && (!feed.registered.isEmpty() || !settlements.isEmpty())
                && serial.nanoTime() - calledNanos > CALL_NANOS;
    }

    // ---- attendance

    private void attend(boolean withHeld) {
        AttendRequest.Builder building = AttendRequest.newBuilder()
                .setGroupId(feed.groupId)
                .setPartition(partition)
                .setAttendance(feed.registered.attendance())
                .setConsumerLeft(feed.registered.leftVersion() > recordedVersion());
        if (withHeld) {
            building.setHeld(HeldLeases.newBuilder().setEpoch(++epoch).addAllLeases(settlements.leases()));
        }
        AttendRequest request = building.build();
        isAttending = true;
        hadRollCall = false;
        calledNanos = serial.nanoTime();
        attendedNanos = calledNanos;
        // The queue can end with its last consumer, so that consumer's rejections come first.
        CompletableFuture<Void> settled =
                request.getConsumerLeft() ? settlements.applied() : CompletableFuture.completedFuture(null);
        settled.thenCompose(ok -> feed.leaders.attend(request))
                .whenComplete((response, failure) -> serial.execute(() -> {
                    isAttending = false;
                    if (failure != null) {
                        failed();
                    } else {
                        attended(request, response);
                    }
                    feed.proceed();
                }));
    }

    private void attended(AttendRequest request, AttendResponse response) {
        long version = request.getAttendance().getVersion();
        if (response.getConflict()) {
            feed.refused(version);
            return;
        }
        if (response.getSought()) {
            feed.dismiss("a new position");
            return;
        }
        recorded = request.getAttendance();
        if (response.getNeedsHeld()) {
            mustReconcile();
        } else if (request.hasHeld()) {
            needsHeld = false;
        }
        if (partition == feed.firstPartition() && hadRollCall) {
            feed.registered.nextVersion(); // attends again: a leader that has missed a consumer could delete its queue
        } else if (partition == feed.firstPartition()) {
            feed.admitted(version);
        }
        if (response.hasActive()) {
            feed.setActive(response.getActive());
        }
        if (response.getNeedsOwnFeeds()) {
            feed.needsOwnFeeds();
        }
    }

    private void failed() {
        mustReconcile();
        if (!isPaused) {
            isPaused = true;
            serial.schedule(
                    () -> {
                        isPaused = false;
                        feed.proceed();
                    },
                    RETRY_NANOS);
        }
    }

    private void mustReconcile() {
        if (!needsHeld && taking != null) {
            feed.registered.nextVersion(); // ends the take that waits at the leader
        }
        needsHeld = true;
    }

    /** Completes when the leader knows this version of the attendance, and has got back all that was taken for earlier consumers. */
    CompletableFuture<Void> whenRecorded(long version) {
        PendingRemoval removal = new PendingRemoval(version, new CompletableFuture<>());
        removals.add(removal);
        return removal.done;
    }

    private void completeRemovals() {
        long version = Math.min(recordedVersion(), taking == null ? Long.MAX_VALUE : taking.getVersion());
        removals.removeIf(removal -> {
            if (removal.version <= version) {
                settlements.applied().thenRun(() -> removal.done.complete(null));
            }
            return removal.version <= version;
        });
    }

    // ---- records

    private TakeRequest.Builder request(TakeMode mode, int records, Reservation granted) {
        long bytes = Math.max(TakeMemory.BYTES_MIN, granted.bytes());
        calledNanos = serial.nanoTime();
        return TakeRequest.newBuilder()
                .setGroupId(feed.groupId)
                .setPartition(partition)
                .setMember(feed.member)
                .setTerms(feed.terms)
                .setEpoch(epoch)
                .setVersion(feed.registered.version())
                .setMode(mode)
                .setRecordsMax(records)
                .setBytesMax(Math.min(bytes, feed.bytesPerTake()))
                .setRecordBytesMax(bytes);
    }

    /** Completes when a later take has found nothing. */
    CompletableFuture<Void> drain() {
        if (taking != null
                && taking.getMode() == TakeMode.TAKE_MODE_WAIT
                && taking.getVersion() == feed.registered.version()) {
            feed.registered.nextVersion(); // ends the take that waits at the leader
        }
        return drains.add();
    }

    private void take() {
        hasBacklog |= !drains.isEmpty();
        FeedDispatcher.Demand demand = feed.dispatcher.demand();
        if (demand.records() == 0) {
            memory.cancel();
            return;
        }
        ResponseRecipient recipient = feed.dispatcher.recipient();
        Reservation granted = hasBacklog
                ? memory.forReady(recipient, feed.bytesPerTake())
                : memory.forWait(recipient, feed.bytesPerTake());
        if (granted == null) {
            lacksMemory = true;
            return;
        }
        Map<Credit, Integer> reserved = hasBacklog ? feed.dispatcher.reserve(demand) : Map.of();
        if (reserved.containsValue(0)) { // the consumer of another queue was faster
            FeedDispatcher.unreserve(reserved);
            granted.close();
            feed.wakeUp.run();
            return;
        }
        TakeRequest request = request(
                        hasBacklog ? TakeMode.TAKE_MODE_NOW : TakeMode.TAKE_MODE_WAIT, demand.records(), granted)
                .setPriority(demand.priority())
                .setWantsMore(demand.records() == FeedDispatcher.RECORDS_MAX)
                .build();
        taking = request;
        returnsBeforeTake = settlements.returned();
        drains.takeBegins();
        feed.took(partition);
        feed.leaders.take(request).whenComplete((response, failure) -> {
            if (failure == null) {
                serial.run(() -> taken(response, granted, reserved));
            } else {
                serial.execute(() -> {
                    taking = null;
                    failed();
                    taken(TakeResponse.getDefaultInstance(), granted, reserved);
                });
            }
        });
    }

    private void taken(TakeResponse response, Reservation granted, Map<Credit, Integer> reserved) {
        if (response.getNeedsOwnFeeds()) {
            feed.needsOwnFeeds();
        } else if (taking != null
                && taking.getVersion() == feed.registered.version()
                && response.equals(TakeResponse.getDefaultInstance())) {
            drains.foundNothing();
        }
        taking = null;
        needsHeld |= response.getNeedsHeld();
        List<TakenRecord> records = response.getRecordsList();
        long onlyId = response.getActiveId();
        activeId = records.isEmpty() ? activeId : onlyId;
        if (lacksMemory && !records.isEmpty()) {
            lacksMemory = false;
            feed.dispatcher.preferRecentReaders(serial.nanoTime());
        }
        int given = feed.dispatcher.dispatch(
                records,
                granted,
                reserved,
                consumer -> (onlyId == 0 || onlyId == consumer.candidate.getId())
                        && !consumer.hasReturnedAfter(partition, returnsBeforeTake),
                (consumer, record) -> consumer.add(hold(record, consumer.queue, consumer.credits, consumer)));
        for (TakenRecord surplus : records.subList(given, records.size())) {
            hold(surplus, QueueName.NONE, List.of(), null).giveBack();
        }
        granted.close();
        memory.taken(response);
        hasBacklog = response.getHasMore() || response.getNeededBytes() > 0 || given < records.size();
        feed.proceed();
    }

    private LeasedMessage hold(
            TakenRecord record, QueueName queue, List<Credit> credits, @Nullable FeedConsumer consumer) {
        LeasedMessage message = new LeasedMessage(this, record, queue, credits, consumer);
        settlements.hold(message);
        return message;
    }

    CompletableFuture<Optional<Feed.GetResult>> get(PendingGet get) {
        gets.add(get);
        return get.result;
    }

    private boolean trySend(PendingGet get) {
        Reservation granted = get.reserve();
        if (granted == null) {
            return false;
        }
        getsInFlight++;
        feed.leaders
                .take(request(TakeMode.TAKE_MODE_GET, 1, granted).build())
                .whenComplete((response, failure) -> serial.execute(() -> {
                    getsInFlight--;
                    if (failure == null && response.getRecordsCount() > 0) {
                        LeasedMessage message =
                                hold(response.getRecords(0), get.queue, List.of(get.connection.credit()), null);
                        DeliveredBatch.charge(get.connection, List.of(message), granted);
                        get.result.complete(Optional.of(new Feed.GetResult(message, response.getRemaining())));
                    } else {
                        gotNothing(get, response);
                    }
                    granted.close();
                    feed.proceed();
                }));
        return true;
    }

    /** @param response null if the call has failed */
    private void gotNothing(PendingGet get, @Nullable TakeResponse response) {
        get.connection.credit().giveBack(1);
        if (response == null) {
            failed();
        } else if (response.getNeedsHeld()) {
            mustReconcile();
        } else if (response.getNeededBytes() > 0) {
            get.memory.taken(response);
        } else {
            get.result.complete(Optional.empty());
            return;
        }
        gets.add(get);
    }

    /** Refuses the gets that have waited for a leader or for memory for too long. */
    void refuseLateGets() {
        long now = serial.nanoTime();
        gets.removeIf(get -> get.refuseIfLate(now));
    }

    boolean isIdle() {
        return settlements.isEmpty()
                && gets.isEmpty()
                && getsInFlight == 0
                && taking == null
                && !needsHeld
                && recordedVersion() == feed.registered.version();
    }

    void close(Function<String, Refusal> cause) {
        settlements.close();
        memory.cancel();
        gets.forEach(get -> get.refuse(cause.apply(get.queue.name())));
        gets.clear();
        removals.forEach(removal -> removal.done.complete(null));
        removals.clear();
    }
}
