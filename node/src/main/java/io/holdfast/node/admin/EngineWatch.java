package io.holdfast.node.admin;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.placement.EngineProgress;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.v1.EngineLoad;
import java.util.HashMap;
import java.util.Map;

/** Regularly samples the load of this node's replicas and the progress of a move, and registers their metrics. Any thread. */
final class EngineWatch implements AutoCloseable {
    private final ClusterState state;
    private final NodeConfig config;
    private final DiskFacts disk;
    private final RecentWrites writes = new RecentWrites();
    private final MoveWatch move = new MoveWatch();
    private final RatisOverload overload;
    private final RepeatedTask sampling;

    EngineWatch(NodeContext node, DiskFacts disk) {
        this.state = node.state();
        this.config = node.config();
        this.disk = disk;
        this.overload = new RatisOverload(config.openMax());
        MetricRegistry registry = node.metrics().registry();
        registry.register(
                "holdfast.partitions.ratis", (Gauge<Integer>) () -> replicasOn(PartitionEngine.PARTITION_ENGINE_RATIS));
        registry.register("holdfast.partitions.shared", (Gauge<Integer>)
                () -> replicasOn(PartitionEngine.PARTITION_ENGINE_SHARED));
        registry.register(
                "holdfast.ratis.outgrown", (Gauge<Integer>) () -> outgrown().isEmpty() ? 0 : 1);
        sampling = new RepeatedTask(this::sample, RatisOverload.SAMPLE_EVERY.toMillis(), node.executor(), node.timer());
    }

    private void sample() {
        long now = System.nanoTime();
        Map<GroupId, Long> highWatermarks = new HashMap<>();
        int waiting = 0;
        for (PartitionReplica replica : state.openReplicas()) {
            highWatermarks.put(replica.group().group(), replica.highWatermark());
            waiting += !replica.hasSharedLog() && replica.entries().isBehind() ? 1 : 0;
        }
        writes.sample(highWatermarks, now);
        overload.add(new RatisOverload.Sample(state.openOnRatis(), writes.count(now), waiting));
        move.observe(EngineProgress.of(state), now);
    }

    boolean isStuck(EngineProgress progress) {
        return move.observe(progress, System.nanoTime());
    }

    EngineLoad load() {
        boolean isFull = disk.isNearlyFull(); // measures the disk again
        return EngineLoad.newBuilder()
                .setNodeId(state.nodeId())
                .setRatisReplicas(replicasOn(PartitionEngine.PARTITION_ENGINE_RATIS))
                .setSharedReplicas(replicasOn(PartitionEngine.PARTITION_ENGINE_SHARED))
                .setBusyReplicas(writes.count(System.nanoTime()))
                .setOpenMax(config.openMax())
                .setJournalBytesMax(2 * config.journalBytes() * config.partitionLoops())
                .setDiskFreeBytes(isFull ? 0 : disk.freeBytes())
                .setOutgrown(outgrown())
                .build();
    }

    private String outgrown() {
        return state.targetEngine() == PartitionEngine.PARTITION_ENGINE_RATIS ? overload.sign() : "";
    }

    private int replicasOn(PartitionEngine engine) {
        return (int) state.replicas().values().stream()
                .filter(replica -> runsOn(replica, engine))
                .count();
    }

    private static boolean runsOn(PartitionReplica replica, PartitionEngine engine) {
        return replica.hasSharedLog() == (engine == PartitionEngine.PARTITION_ENGINE_SHARED);
    }

    @Override
    public void close() {
        sampling.close();
    }
}
