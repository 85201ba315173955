package io.holdfast.node.schedule;

import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RepeatedTask;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Appends the scheduled records of this node's partitions when they are due. Activates a hibernated partition shortly before a record is
 * due. The preferred leader does this; if it does not, another node does.
 */
final class ScheduleTicker implements AutoCloseable {
    private static final long TICK_MS = 50;
    private static final long HIBERNATED_CHECK_MS = 500;
    private static final long WAKE_AHEAD_MS = 2_500;
    private static final long WAKE_FOR_OTHERS_MS = 2_000;
    private static final long WAKE_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterState state;
    private final LongSupplier clockMs;
    private final List<RepeatedTask> rounds;
    /** When each hibernated partition was last activated by this class. */
    private final Map<GroupId, Long> activatedNanos = new ConcurrentHashMap<>();

    ScheduleTicker(ClusterState state, LongSupplier clockMs, Executor executor, ScheduledExecutorService timer) {
        this.state = state;
        this.clockMs = clockMs;
        rounds = List.of(
                new RepeatedTask(this::tick, () -> !state.openReplicas().isEmpty(), TICK_MS, executor, timer),
                new RepeatedTask(this::activateHibernated, HIBERNATED_CHECK_MS, executor, timer));
    }

    private void tick() {
        boolean isHeld = state.image().holds().keepSchedules();

        for (PartitionReplica replica : state.openReplicas()) {
            if (replica.group().isLeader() && replica.isOpen()) {
                replica.schedule()
                        .coordinator()
                        .setHeld(isHeld || isReadOnly(replica.group().group()));
                replica.schedule().coordinator().tick();
            }
        }
    }

    private boolean isReadOnly(GroupId group) {
        return !TopicRole.permits(state.image().topicIncludingDeleted(group.topicId()), TopicUse.EXPIRE);
    }

    private void activateHibernated() {
        long now = clockMs.getAsLong();
        state.replicas().forEach((group, replica) -> {
            if (replica.isOpen() || isReadOnly(group)) {
                activatedNanos.remove(group);
                return;
            }
            long earliest = replica.schedule().needsLeaderMs();
            boolean mine = earliest <= now + WAKE_AHEAD_MS && state.leader(group) == state.nodeId();
            if (mine || earliest < now - WAKE_FOR_OTHERS_MS) {
                activate(group, replica);
            }
        });
    }

    private void activate(GroupId group, PartitionReplica replica) {
        long now = System.nanoTime();
        Long before = activatedNanos.get(group);
        if (before == null || now - before > WAKE_AGAIN_NANOS) {
            activatedNanos.put(group, now);
            replica.activate();
        }
    }

    @Override
    public void close() {
        rounds.forEach(RepeatedTask::close);
    }
}
