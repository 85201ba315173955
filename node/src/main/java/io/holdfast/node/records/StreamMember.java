package io.holdfast.node.records;

import com.google.common.collect.Maps;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Bounds;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The member of a consumer group for which a Consume call stands. It commits what the client has acknowledged, and releases a revoked
 * partition when all its delivered records are committed. It runs in the steps of the call.
 */
final class StreamMember {
    private static final Duration PROCESSING_DEFAULT = Duration.ofMinutes(5);
    private static final long PROCESSING_MS_MIN = 1_000;
    private static final long PROCESSING_MS_MAX = Duration.ofHours(12).toMillis();
    /** Each commit is a replicated write. */
    private static final long COMMIT_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final DeliveringCall<ConsumeResponse> call;
    private final Duration processingTimeout;
    private final DeliveryWindow window;
    private final Map<Ownership, MemberPartition> partitions = new HashMap<>();
    private final MemberSession session;
    /** How many records of the stream are committed. */
    private long committed;

    private boolean hasJoined;
    private boolean isCommitting;
    private boolean isLeaving;

    StreamMember(DeliveringCall<ConsumeResponse> call, ConsumeOpen open) {
        this.call = call;
        this.processingTimeout = open.hasProcessingTimeout()
                ? Duration.ofMillis(Bounds.millis(
                        "processing_timeout", open.getProcessingTimeout(), PROCESSING_MS_MIN, PROCESSING_MS_MAX))
                : PROCESSING_DEFAULT;
        this.window =
                new DeliveryWindow(open.getWindowRecords(), call.context.connection(), call.shared.timer()::nanoTime);
        this.session = new MemberSession(call, open, partitions.keySet(), this::assign);
    }

    void join() {
        session.join();
    }

    private void assign(List<AssignedPartition> assigned) {
        if (!hasJoined) {
            hasJoined = true;
            send(ConsumeResponse.newBuilder().setMemberId(session.id()));
        }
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
        partitions.values().removeIf(MemberPartition::mayBeReleased);
        call.follower.resume();
    }

    private void send(ConsumeResponse.Builder response) {
        call.send(response.setCommitted(committed).build());
    }

    boolean takesRecords() {
        return session.isValid() && window.room() > 0;
    }

    void acknowledge(long records, long deletions) {
        window.acknowledgeDeletions(deletions);
        window.acknowledge(records);
        commit();
        call.follower.resume();
    }

    private void commit() {
        List<OffsetCommit> offsets = isCommitting || isLeaving ? List.of() : uncommitted();
        if (offsets.isEmpty()) {
            return;
        }
        isCommitting = true;
        long processed = window.processed();
        // The leave can overtake this commit, and has its offsets too.
        CompletableFuture<Void> done = session.commit(offsets);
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
        if (!isLeaving && partitions.values().removeIf(MemberPartition::mayBeReleased)) {
            session.heartbeat();
        }
        call.follower.resume();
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
        partitions.values().forEach(MemberPartition::tick);
        if (window.stalled().compareTo(processingTimeout) > 0) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_MEMBER_FENCED,
                    "acknowledge sooner, or raise the processing timeout: the member has acknowledged no record for "
                            + processingTimeout.toSeconds() + " s",
                    RetryRule.PAUSE);
        }
        commit();
    }

    /** Commits, leaves the group, and then ends the call if it is still open. */
    void leave() {
        if (isLeaving) {
            return;
        }
        isLeaving = true;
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
