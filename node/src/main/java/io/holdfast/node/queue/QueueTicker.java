package io.holdfast.node.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.QueueCoordinator;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RepeatedTask;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the regular tasks of queue groups in this node's partitions: ends leases, makes retries due, and moves dead records. Once per second
 * it also looks for members that wait although there are records for them. This should never happen; it counts and notifies such members.
 * Equally often, it moves groups with a filter past the records that they do not want.
 */
final class QueueTicker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueTicker.class);
    private static final long TICK_MS = 50;
    private static final long GATE_ROUND_MS = 200;
    private static final long WATCH_MS = 1000;

    /** Cursors in hibernated partitions are checked only in one of this many rounds. */
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;

    private final ClusterState state;
    private final DeadLetterMover mover;
    private final QueueMetrics metrics;
    private final List<RepeatedTask> rounds;
    private int round;

    QueueTicker(
            ClusterState state,
            DeadLetterMover mover,
            Runnable gateRound,
            QueueMetrics metrics,
            Executor executor,
            ScheduledExecutorService timer) {
        this.state = state;
        this.mover = mover;
        this.metrics = metrics;
        rounds = List.of(
                new RepeatedTask(this::tick, this::hasWork, TICK_MS, executor, timer),
                new RepeatedTask(gateRound, GATE_ROUND_MS, executor, timer),
                new RepeatedTask(this::watch, WATCH_MS, executor, timer),
                new RepeatedTask(this::passOver, WATCH_MS, executor, timer));
    }

    private boolean hasWork() {
        for (PartitionReplica replica : state.openReplicas()) {
            if (replica.queues().isActive()) {
                return true;
            }
        }
        return false;
    }

    private void tick() {
        for (PartitionReplica replica : state.openReplicas()) {
            QueueCoordinator coordinator = replica.queues().coordinator();
            try {
                if (coordinator.isActive() && replica.isOpen()) {
                    coordinator.tick();
                    mover.move(replica);
                }
            } catch (Refusal closedMeanwhile) {
                // The next leader continues.
            }
        }
    }

    private void watch() {
        for (PartitionReplica replica : state.replicas().values()) {
            QueueCoordinator coordinator = replica.queues().coordinator();
            if (coordinator.waiters() > 0) {
                metrics.stalls.inc(coordinator.wakeStalled());
            }
        }
    }

    private void passOver() {
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        MetadataImage image = state.image();
        state.replicas().forEach((partition, replica) -> {
            TopicRow topic =
                    replica.isOpen() || includesHibernated ? image.topicIncludingDeleted(partition.topicId()) : null;
            if (topic != null && state.leads(replica)) {
                Set<Long> groupIds = image.groupsUsing(partition).stream()
                        .filter(group -> GroupFilter.of(group.getConfig()).isSelective())
                        .map(GroupRow::getGroupId)
                        .collect(Collectors.toSet());
                ReplicaQueues queues = replica.queues();
                queues.coordinator()
                        .selective()
                        .passOver(groupIds, queues::whenActive)
                        .exceptionally(failure -> {
                            LOG.debug("could not move the queue groups of {} yet: {}", partition, failure.getMessage());
                            return null;
                        });
            }
        });
    }

    @Override
    public void close() {
        rounds.forEach(RepeatedTask::close);
    }
}
