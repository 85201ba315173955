package io.holdfast.node;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.partition.ReplicaSizes;
import io.holdfast.node.metadata.ClusterState;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the replicated state of a node for its memory budget, on one thread. */
final class MemoryChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryChecks.class);
    private static final long INTERVAL_MS = 500;

    private final ClusterState state;
    private final StateMemory memory;
    private final ReplicaSizes replicas;
    private final Future<?> checks;

    MemoryChecks(ClusterState state, StateMemory memory, ScheduledExecutorService thread) {

        this.state = state;
        this.memory = memory;
        this.replicas = new ReplicaSizes(memory);
        this.checks = thread.scheduleWithFixedDelay(this::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        try {
            memory.set(
                    StateKind.METADATA,
                    MetadataSizes.of(state.image(), state.replicas().size()));
            replicas.measure(state.replicas().values());
        } catch (Refusal closedMeanwhile) {
            // The next check continues.
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot measure the memory of the replicas, and tries again", e);
        }
    }

    @Override
    public void close() {
        checks.cancel(false);
    }
}
