package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.RepeatedTask;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Runs the regular tasks of the consumer groups in shards that this node leads. */
final class ConsumerGroupTicker implements AutoCloseable {
    private static final long TICK_MS = 100;

    private final ClusterState state;
    private final RepeatedTask rounds;

    ConsumerGroupTicker(ClusterState state, Executor executor, ScheduledExecutorService timer) {
        this.state = state;
        rounds = new RepeatedTask(this::tick, this::hasWork, TICK_MS, executor, timer);
    }

    private boolean hasWork() {
        for (PartitionReplica replica : state.openReplicas()) {
            if (replica.consumerGroups().isActive()) {
                return true;
            }
        }
        return false;
    }

    private void tick() {
        for (PartitionReplica replica : state.openReplicas()) {
            ConsumerGroupCoordinator coordinator = replica.consumerGroups().coordinator();
            try {
                if (coordinator.isActive() && replica.isOpen()) {
                    coordinator.tick();
                }
            } catch (Refusal closedMeanwhile) {
                // The next leader continues.
            }
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
