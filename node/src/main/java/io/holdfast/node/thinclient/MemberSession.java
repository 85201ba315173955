package io.holdfast.node.thinclient;

import com.google.common.collect.Comparators;
import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.CommitOffsetResult;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.LeaveConsumerGroupRequest;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.SeekConsumerGroupRequest;
import io.holdfast.v1.SeekTarget;
import io.holdfast.v1.SoughtOffset;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a node makes for one member of a consumer group, with the permissions of its client. It repeats them while the session
 * lasts, and otherwise ends the stream. It runs in the steps of that stream.
 */
final class MemberSession {
    private static final Duration WAIT_MAX = Duration.ofSeconds(3);
    /** Less than a third of the shortest session, which only the first answer names. */
    private static final Duration WAIT_FIRST = Duration.ofMillis(300);
    /** A coordinator that is cut off may never answer. */
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    private static final Duration JOIN_PATIENCE = Duration.ofSeconds(10);

    private final DeliveringCall<?> call;
    private final ConsumeOpen open;
    private final Duration handOverTimeout;
    private final Collection<Ownership> owned;
    private final Consumer<List<AssignedPartition>> onAssigned;
    private final String id = UUID.randomUUID().toString();
    private CompletableFuture<?> joining = CompletableFuture.completedFuture(null);
    private Duration wait = WAIT_FIRST;
    private long seenVersion;
    /** Only the answer to the latest heartbeat counts. Retries read this field and the next one on other threads. */
    private volatile @Nullable Object latest;

    private volatile long validUntilNanos;

    /**
     * @param handOverTimeout for how long the member may keep a revoked partition
     * @param owned a view of the partitions that the member has not released
     * @param onAssigned gets the answer to each heartbeat
     */
    MemberSession(
            DeliveringCall<?> call,
            ConsumeOpen open,
            Duration handOverTimeout,
            Collection<Ownership> owned,
            Consumer<List<AssignedPartition>> onAssigned) {
        this.call = call;
        this.open = open;
        this.handOverTimeout = handOverTimeout;
        this.owned = owned;
        this.onAssigned = onAssigned;
        this.validUntilNanos = call.shared.timer().nanoTime() + JOIN_PATIENCE.toNanos();
    }

    String id() {
        return id;
    }

    /** False if the partitions may have other owners by now. */
    boolean isValid() {
        return call.shared.timer().nanoTime() - validUntilNanos < 0;
    }

    void join() {
        if (!open.getPreviousMemberId().isEmpty()) {
            remove(open.getPreviousMemberId());
        }
        heartbeat();
    }

    /** Reports the owned partitions, without waiting for the heartbeat in progress. */
    void heartbeat() {
        HeartbeatRequest.Builder fields = HeartbeatRequest.newBuilder()
                .setGroup(open.getGroup())
                .setMemberId(id)
                .setJoin(seenVersion == 0)
                .setRack(open.getRack().getRack())
                .addAllTopics(open.getTopicsList())
                .addAllOwned(owned)
                .setSeenVersion(seenVersion)
                .setProcessingTimeout(Durations.fromNanos(handOverTimeout.toNanos()))
                .setWait(Durations.fromNanos(wait.toNanos()));
        HeartbeatRequest request = open.hasCreateWith()
                ? fields.setCreateWith(open.getCreateWith()).build()
                : fields.build();
        Duration time = wait.plus(ATTEMPT);
        Object mine = new Object();
        latest = mine;
        CompletableFuture<Answered> answered = repeated(
                () -> {
                    long sentNanos = call.shared.timer().nanoTime();
                    return once(ConsumerGroupServiceGrpc.getHeartbeatMethod(), request, time)
                            .thenApply(response -> new Answered(response, sentNanos));
                },
                () -> latest == mine);
        joining = request.getJoin() ? answered : joining;
        answered.whenComplete((answer, failure) -> call.inOrder(() -> {
            if (latest != mine) {
                return;
            }
            if (failure != null) {
                Refusal why = Errors.ofRead(failure);
                throw why.reason() == ErrorReason.ERROR_REASON_MEMBER_FENCED ? RetryRule.repeatable(why) : why;
            }
            heard(answer);
        }));
    }

    private record Answered(HeartbeatResponse response, long sentNanos) {}

    private void heard(Answered answer) {
        Duration session = Duration.ofNanos(Durations.toNanos(answer.response.getSessionTimeout()));
        validUntilNanos = answer.sentNanos + session.toNanos();
        wait = Comparators.min(WAIT_MAX, session.dividedBy(3));
        seenVersion = answer.response.getVersion();
        onAssigned.accept(answer.response.getAssignedList());
        if (latest != null) {
            heartbeat();
        }
    }

    /** Fails unless all offsets are committed. */
    CompletableFuture<Void> commit(List<OffsetCommit> offsets) {
        if (offsets.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CommitOffsetsRequest request = CommitOffsetsRequest.newBuilder()
                .setGroup(open.getGroup())
                .setMemberId(id)
                .addAllOffsets(offsets)
                .build();
        return repeated(() -> once(ConsumerGroupServiceGrpc.getCommitOffsetsMethod(), request, ATTEMPT), () -> true)
                .thenAccept(response -> {
                    for (CommitOffsetResult result : response.getResultsList()) {
                        if (result.hasError()) {
                            throw RetryRule.repeatable(Errors.refusal(result.getError()));
                        }
                    }
                });
    }

    /** Sets offsets of the group, and completes with their partitions. */
    CompletableFuture<List<TopicPartition>> seek(List<SeekTarget> targets) {
        SeekConsumerGroupRequest request = SeekConsumerGroupRequest.newBuilder()
                .setName(open.getGroup())
                .addAllTargets(targets)
                .build();
        return repeated(() -> once(ConsumerGroupServiceGrpc.getSeekConsumerGroupMethod(), request, ATTEMPT), () -> true)
                .thenApply(response -> response.getPartitionsList().stream()
                        .map(SoughtOffset::getPartition)
                        .toList());
    }

    /** Commits, and then leaves the group in any case. Completes like the commit. */
    CompletableFuture<Void> leave(List<OffsetCommit> offsets) {
        latest = null;
        CompletableFuture<Void> committed = commit(offsets);
        // A first heartbeat that is still in progress would join again.
        return CompletableFuture.allOf(committed, joining)
                .handle((ok, failure) -> id)
                .thenComposeAsync(this::remove, call.shared.node().executor())
                .thenCompose(ok -> committed);
    }

    /** Never fails: a member that stays is removed at its session timeout. */
    private CompletableFuture<?> remove(String member) {
        LeaveConsumerGroupRequest request = LeaveConsumerGroupRequest.newBuilder()
                .setGroup(open.getGroup())
                .setMemberId(member)
                .build();
        return repeated(
                        () -> once(ConsumerGroupServiceGrpc.getLeaveConsumerGroupMethod(), request, ATTEMPT),
                        () -> true)
                .handle((ok, failure) -> member);
    }

    private <T> CompletableFuture<T> repeated(Supplier<CompletableFuture<T>> attempt, BooleanSupplier isWanted) {
        return Retry.every(RetryRule.PAUSE, call.shared.timer())
                .run(
                        attempt,
                        failure -> isValid()
                                && isWanted.getAsBoolean()
                                && RetryRule.isRepeatableByNode(Errors.refusal(failure)));
    }

    /** The last calls outlive the stream. */
    private <Q, R> CompletableFuture<R> once(MethodDescriptor<Q, R> method, Q request, Duration time) {
        return call.shared
                .api()
                .call(call.context.until(new CompletableFuture<>()).withDeadline(time), method, request);
    }
}
