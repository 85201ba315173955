package io.holdfast.node.queue;

import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.BacklogPolicy;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RepeatedTask;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Lets the queue groups in the partitions that this node leads drop their expired and overflowing records, also in hibernated ones. */
final class SweepTicker implements AutoCloseable {
    private static final long TICK_MS = 50;
    private static final long WATCH_MS = 1000;

    private final ClusterState state;
    private final List<RepeatedTask> rounds;

    SweepTicker(ClusterState state, Executor executor, ScheduledExecutorService timer) {
        this.state = state;
        rounds = List.of(
                new RepeatedTask(this::tick, this::hasWork, TICK_MS, executor, timer),
                new RepeatedTask(this::watch, WATCH_MS, executor, timer));
    }

    private boolean hasWork() {
        return state.image().groups().hasBacklogRules() && !state.openReplicas().isEmpty();
    }

    private void tick() {
        QueueGroups groups = state.image().groups();
        for (PartitionReplica replica : state.openReplicas()) {
            List<GroupRow> swept =
                    groups.withBacklogRules(replica.group().group().topicId());
            if (swept.stream().anyMatch(SweepTicker::isUrgent) && state.leads(replica)) {
                sweep(replica, swept);
            }
        }
    }

    private static boolean isUrgent(GroupRow group) {
        return BacklogPolicy.of(group.getConfig()).isUrgent();
    }

    private void watch() {
        QueueGroups groups = state.image().groups();
        state.replicas().forEach((partition, replica) -> {
            List<GroupRow> swept = groups.withBacklogRules(partition.topicId());
            sweep(replica, !swept.isEmpty() && state.leads(replica) ? swept : List.of());
        });
    }

    private static void sweep(PartitionReplica replica, List<GroupRow> groups) {
        replica.queues()
                .coordinator()
                .sweeps()
                .watch(groups.stream().map(GroupRow::getGroupId).toList());
    }

    @Override
    public void close() {
        rounds.forEach(RepeatedTask::close);
    }
}
