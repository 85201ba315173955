package io.holdfast.node.stream;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has a {@link StreamLeader} for each stream that this node leads, and runs its regular work. Any thread. */
final class StreamLeaders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamLeaders.class);
    private static final long TICK_MS = 100;
    private static final int TICKS_PER_RELEASE = 10;

    private final StreamLeader.Resources resources;
    private final ClusterState state;
    private final Map<PartitionReplica, Led> led = new ConcurrentHashMap<>();
    private final RepeatedTask ticks;
    private final RepeatedTask searches;
    private int tick;

    private final class Led {
        private final StreamLeader leader;
        private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

        /** What the last complete catch-up has seen. */
        private volatile List<Long> seen = List.of();

        private boolean mayRelease;

        Led(PartitionReplica replica) {
            leader = new StreamLeader(resources, replica);
        }
    }

    StreamLeaders(StreamLeader.Resources resources) {
        this.resources = resources;
        NodeContext node = resources.node();
        state = node.state();
        ticks = new RepeatedTask(this::tick, () -> !led.isEmpty(), TICK_MS, node.executor(), node.timer());
        searches = new RepeatedTask(this::findStreams, TICKS_PER_RELEASE * TICK_MS / 2, node.executor(), node.timer());
    }

    StreamLeader of(PartitionReplica replica) {
        return led.computeIfAbsent(replica, Led::new).leader;
    }

    private void findStreams() {
        led.keySet().removeIf(replica -> state.replica(replica.group().group()) != replica || !state.leads(replica));
        state.replicas().values().stream()
                .filter(replica -> replica.stream().isStream() && state.leads(replica))
                .forEach(this::of);
    }

    private void tick() {
        boolean releases = tick++ % TICKS_PER_RELEASE == 0;
        led.forEach((replica, one) -> {
            one.mayRelease |= releases;
            if (one.running.isDone() && (one.mayRelease || replica.isOpen())) {
                one.running = FutureFailures.caught(() -> work(replica, one)).exceptionally(failure -> {
                    LOG.debug(
                            "cannot apply the limits of {} yet: {}",
                            replica.group().group(),
                            failure.getMessage());
                    return null;
                });
            }
        });
    }

    private CompletableFuture<Void> work(PartitionReplica replica, Led one) {
        List<Long> now = List.of(
                state.image().version(), replica.isOpen() ? replica.group().appliedIndex() : -1);
        boolean releases = one.mayRelease;
        one.mayRelease = false;
        CompletableFuture<Void> caughtUp =
                now.equals(one.seen) && replica.stream().dueMs() > replica.nowMs()
                        ? CompletableFuture.completedFuture(null)
                        : one.leader.catchUp().thenRun(() -> one.seen = now);
        return releases ? caughtUp.thenCompose(ok -> one.leader.release()) : caughtUp;
    }

    @Override
    public void close() {
        ticks.close();
        searches.close();
    }
}
