package io.holdfast.node.thinclient;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.Assignment;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.Paused;
import io.holdfast.v1.Rewind;
import io.holdfast.v1.Rewound;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The member of a consumer group for which a Consume call stands. It commits what the client has acknowledged, and releases a revoked
 * partition when each of its delivered records is committed or returned. It runs in the steps of the call.
 */
final class StreamMember {
    private static final Duration PROCESSING_DEFAULT = Duration.ofMinutes(5);
    private static final long PROCESSING_MS_MIN = 1_000;
    private static final long PROCESSING_MS_MAX = Duration.ofHours(12).toMillis();
    private static final int PAUSED_MAX = 10_000;
    private static final Rewound REWOUND = Rewound.getDefaultInstance();
    /** Each commit is a replicated write. */
    private static final long COMMIT_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final DeliveringCall<ConsumeResponse> call;
    private final Duration processingTimeout;
    private final DeliveryWindow window;
    private final Map<Ownership, MemberPartition> partitions = new HashMap<>();
    private final AnnouncedPartitions announced;
    private final MemberSession session;
    private final boolean mayBlock;
    private Predicate<TopicPartition> isPaused;
    private CompletableFuture<Void> lastCommit = CompletableFuture.completedFuture(null);
    /** How many records of the stream are committed. */
    private long committed;

    /** When the client last had no assignment to answer, or was busy with records. */
    private long answeredNanos;

    private boolean hasJoined;
    private boolean isCommitting;
    private boolean isRewinding;
    private boolean isBlocking;
    private boolean isLeaving;

    StreamMember(DeliveringCall<ConsumeResponse> call, ConsumeOpen open) {
        this.call = call;
        this.processingTimeout = open.hasProcessingTimeout()
                ? Duration.ofMillis(Bounds.millis(
                        "processing_timeout", open.getProcessingTimeout(), PROCESSING_MS_MIN, PROCESSING_MS_MAX))
                : PROCESSING_DEFAULT;
        this.window =
                new DeliveryWindow(open.getWindowRecords(), call.context.connection(), call.shared.timer()::nanoTime);
        this.announced = new AnnouncedPartitions(open.getAssignments());
        this.mayBlock = open.getMayBlock();
        this.isPaused = paused(open.getPaused());
        this.answeredNanos = call.shared.timer().nanoTime();
        // A slow client that returns no records holds up to two of them.
        this.session =
                new MemberSession(call, open, processingTimeout.multipliedBy(2), partitions.keySet(), this::assign);
    }

    private static Predicate<TopicPartition> paused(Paused paused) {
        if (paused.getPartitionsCount() > PAUSED_MAX) {
            throw Refusal.invalid("pause at most " + PAUSED_MAX + " partitions, or all");
        }
        return paused.getAll()
                ? partition -> true
                : AnnouncedPartitions.withoutIds(paused.getPartitionsList())::contains;
    }

    void join() {
        session.join();
    }

    private void assign(List<AssignedPartition> assigned) {
        Set<Ownership> kept = new HashSet<>();
        for (AssignedPartition one : assigned) {
            kept.add(one.getOwnership());
            partitions
                    .computeIfAbsent(one.getOwnership(), added -> new MemberPartition(call, one, window, this::send))
                    .begin(this::commit);
        }
        Maps.filterKeys(partitions, ownership -> !kept.contains(ownership))
                .values()
                .forEach(MemberPartition::revoke);
        announced.assign(Collections2.transform(kept, Ownership::getPartition));
        announce();
        release();
        deliver();
    }

    private void announce() {
        ConsumeResponse.Builder response = ConsumeResponse.newBuilder();
        Assignment assignment = announced.announce();
        if (assignment != null) {
            response.setAssignment(assignment);
        }
        if (!hasJoined) {
            hasJoined = true;
            send(response.setMemberId(session.id()));
        } else if (assignment != null) {
            send(response);
        }
    }

    /** Returns whether it has released a partition. The group learns of that with the next heartbeat. */
    private boolean release() {
        return partitions
                .values()
                .removeIf(partition -> partition.mayBeReleased() && !announced.isGivingUp(partition.name()));
    }

    private void deliver() {
        partitions.values().forEach(one -> one.deliver(announced.isReadyFor(one.name()) && !isPaused.test(one.name())));
        call.follower.resume();
    }

    private void releaseAndDeliver() {
        if (!isLeaving && release()) {
            session.heartbeat();
        }
        deliver();
    }

    private void send(ConsumeResponse.Builder response) {
        call.send(response.setCommitted(committed).build());
    }

    boolean takesRecords() {
        return session.isValid() && !isRewinding && window.room() > 0;
    }

    void acknowledge(long records, long deletions) {
        window.acknowledgeDeletions(deletions);
        window.acknowledge(records);
        commit();
        call.follower.resume();
    }

    /** @param onAnswer runs just before the client gets the answer */
    void rewind(Rewind rewind, Runnable onAnswer) {
        if (!hasJoined) {
            throw Refusal.invalid("wait for the first response before a rewind");
        }
        if (isLeaving) {
            return;
        }
        List<MemberPartition> delivered = partitions.values().stream()
                .filter(MemberPartition::awaitsAcknowledgement)
                .toList();
        window.rewind(rewind.getKept(), rewind.getKeptDeletions());
        delivered.forEach(MemberPartition::rewound);
        announced.handled(rewind.getAssignments());
        answeredNanos = call.shared.timer().nanoTime();
        isPaused = paused(rewind.getPaused());
        isRewinding = true;
        call.after(seek(rewind.getSeeksList()), answer -> {
            isRewinding = false;
            onAnswer.run();
            send(ConsumeResponse.newBuilder().setRewound(answer));
            announce();
            commit();
            releaseAndDeliver();
        });
    }

    /** No commit may be in progress meanwhile: the group would refuse it, which ends the stream. */
    private CompletableFuture<Rewound> seek(List<SeekTarget> targets) {
        if (targets.isEmpty()) {
            return CompletableFuture.completedFuture(REWOUND);
        }
        List<MemberPartition> earlier = List.copyOf(partitions.values());
        return lastCommit
                .thenCompose(ok -> session.seek(targets))
                .thenApplyAsync(
                        sought -> {
                            Set<TopicPartition> names = AnnouncedPartitions.withoutIds(sought);
                            earlier.stream()
                                    .filter(one -> names.contains(one.name()))
                                    .forEach(MemberPartition::supersede);
                            return REWOUND;
                        },
                        call::inOrder)
                .exceptionally(failure ->
                        Rewound.newBuilder().setError(Errors.item(failure)).build());
    }

    private void commit() {
        if (isCommitting || isRewinding || isLeaving) {
            return;
        }
        List<OffsetCommit> offsets = uncommitted();
        if (offsets.isEmpty()) {
            if (window.processed() > committed) { // a seek has superseded these records
                committed = window.processed();
                sendCommitted();
            }
            return;
        }
        isCommitting = true;
        long processed = window.processed();
        // The leave can overtake this commit, and has its offsets too.
        CompletableFuture<Void> done = session.commit(offsets);
        lastCommit = done;
        done.whenComplete((ok, failure) -> call.inOrder(() -> {
            if (!isLeaving) {
                done.join();
                committed(offsets, processed);
            }
        }));
    }

    private List<OffsetCommit> uncommitted() {
        return partitions.values().stream()
                .flatMap(partition -> partition.uncommitted().stream())
                .toList();
    }

    private void committed(List<OffsetCommit> offsets, long processed) {
        committed = processed;
        sendCommitted();
        offsets.forEach(one ->
                Objects.requireNonNull(partitions.get(one.getOwnership())).committed(one.getOffset()));
        releaseAndDeliver();
        call.shared
                .timer()
                .schedule(
                        () -> call.inOrder(() -> {
                            isCommitting = false;
                            commit();
                        }),
                        COMMIT_PAUSE_NANOS);
    }

    void sendCommitted() {
        if (hasJoined) {
            call.offer(ConsumeResponse.newBuilder().setCommitted(committed).build());
        }
    }

    void tick() {
        if (isLeaving) {
            return;
        }
        if (hasJoined && !session.isValid()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_MEMBER_FENCED,
                    "join again: this node has not reached the group's coordinator within the session timeout",
                    RetryRule.PAUSE);
        }
        setBlocking(mayBlock && !window.isEmpty());
        partitions.values().forEach(MemberPartition::tick);
        if (window.stalled().compareTo(processingTimeout) > 0) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_MEMBER_FENCED,
                    "acknowledge sooner, or raise the processing timeout: the member has acknowledged no record for "
                            + processingTimeout.toSeconds() + " s",
                    RetryRule.PAUSE);
        }
        checkAnswered();
        commit();
    }

    /** A client that does not answer an assignment gets no records of its new partitions, so its window cannot stall. */
    private void checkAnswered() {
        long now = call.shared.timer().nanoTime();
        if (!window.isEmpty() || announced.withheld().allMatch(isPaused)) {
            answeredNanos = now;
        } else if (now - answeredNanos > processingTimeout.toNanos()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_MEMBER_FENCED,
                    "answer sooner, or raise the processing timeout: the member has not answered its assignment for "
                            + processingTimeout.toSeconds() + " s",
                    RetryRule.PAUSE);
        }
    }

    private void setBlocking(boolean value) {
        if (isBlocking != value) {
            isBlocking = value;
            call.context.client().countBlockingHandlers(value ? 1 : -1);
        }
    }

    /** Commits, leaves the group, and then ends the call if it is still open. */
    void leave() {
        if (isLeaving) {
            return;
        }
        isLeaving = true;
        setBlocking(false);
        call.follower.stop();
        partitions.values().forEach(MemberPartition::revoke);
        window.close();
        call.after(session.leave(uncommitted()), ok -> {
            committed = window.processed();
            send(ConsumeResponse.newBuilder());
            call.end();
        });
    }
}
