package io.holdfast.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.node.metadata.ClusterHealth;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.storage.log.Pause;
import java.util.Locale;

/** Registers the metrics that are measured when they are read. */
final class NodeGauges {
    private NodeGauges() {}

    static void register(
            MetricRegistry registry,
            ClusterState state,
            PartitionHost partitions,
            DiskSpace disk,
            ConnectionRegistry clients) {
        registry.register(
                "holdfast.partitions", (Gauge<Integer>) () -> state.replicas().size());
        registry.register("holdfast.partitions.leading", (Gauge<Long>) () -> state.replicas().values().stream()
                .filter(r -> r.group().isLeader())
                .count());
        registry.register("holdfast.partitions.hibernated", (Gauge<Long>) () -> state.replicas().values().stream()
                .filter(PartitionReplica::isHibernated)
                .count());
        registry.register("holdfast.partitions.damaged", (Gauge<Integer>)
                () -> state.damaged().here().size());
        registry.register("holdfast.stable.offset.lag", (Gauge<Long>) () -> state.replicas().values().stream()
                .mapToLong(NodeGauges::stableOffsetLag)
                .max()
                .orElse(0));
        registry.register("holdfast.append.inflight.bytes", (Gauge<Long>)
                () -> partitions.nodeBudget().used());
        registry.register("holdfast.read.waiting", (Gauge<Integer>) () -> state.replicas().values().stream()
                .mapToInt(PartitionReplica::waiters)
                .sum());
        registry.register("holdfast.segment.written.bytes", (Gauge<Long>) () -> state.replicas().values().stream()
                .mapToLong(replica -> replica.log().bytesWritten())
                .sum());
        registry.register("holdfast.segment.flushes", (Gauge<Long>) () -> state.replicas().values().stream()
                .mapToLong(replica -> replica.log().flushes())
                .sum());
        registry.register("holdfast.disk.bytes", (Gauge<Long>) disk::totalBytes);
        registry.register("holdfast.disk.free.bytes", (Gauge<Long>) disk::freeBytes);
        registry.register("holdfast.disk.delay.millis", (Gauge<Long>)
                () -> state.disks().of(state.nodeId()).getDelayMs());
        registry.register(
                "holdfast.disk.sick", (Gauge<Integer>) () -> state.disks().isSick(state.nodeId()) ? 1 : 0);
        registry.register("holdfast.disk.full", (Gauge<Integer>) () -> disk.isNearlyFull() ? 1 : 0);
        registry.register("holdfast.connections", (Gauge<Integer>) clients::count);
        for (Pause pause : Pause.values()) {
            registry.register("holdfast.pause." + pause.name().toLowerCase(Locale.ROOT) + ".millis", (Gauge<Long>)
                    pause::longestMs);
        }
        registerHealth(registry, state.health(), state.nodeId());
    }

    private static void registerHealth(MetricRegistry registry, ClusterHealth health, int node) {
        registry.register("holdfast.ready", (Gauge<Integer>)
                () -> health.report(node).getNotReady().isEmpty() ? 1 : 0);
        registry.register("holdfast.replicas.out.of.sync", (Gauge<Integer>)
                () -> health.report(node).getReplicasCount());
        registry.register("holdfast.metadata.available", (Gauge<Integer>)
                () -> health.of(GroupId.METADATA).isAvailable() ? 1 : 0);
        registry.register("holdfast.partitions.unavailable", (Gauge<Long>) () -> health.impaired().values().stream()
                .filter(group -> !group.isAvailable())
                .count());
        registry.register(
                "holdfast.partitions.under.replicated", (Gauge<Long>) () -> health.impaired().values().stream()
                        .filter(GroupHealth::isAvailable)
                        .count());
    }

    /** The offsets that an open transaction keeps from readers. */
    private static long stableOffsetLag(PartitionReplica replica) {
        long highWatermark = replica.highWatermark(); // first, so that appends in between do not count
        return replica.log().skipped().used(replica.stableOffset(), highWatermark);
    }
}
