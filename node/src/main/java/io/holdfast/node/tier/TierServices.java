package io.holdfast.node.tier;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.metadata.Tier;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.ReplicaTierStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Starts the work for the tier, and adds its service and its metrics. */
public final class TierServices implements AutoCloseable {
    private final ClusterState state;
    private final Offloader offloader;
    private final TierOwnership ownership;
    private final TierSweeper sweeper;
    private final StoreWatch watch;
    private final TierOperations operations;
    private final DetourCalls detours;

    /** @param folder for objects on their way */
    public TierServices(
            NodeContext node,
            TierStores stores,
            ObjectCache downloads,
            RecordHolders holders,
            NodeHome home,
            NodeRow self,
            Path folder)
            throws IOException {
        state = node.state();
        offloader = new Offloader(node, stores, holders, folder);
        ownership = new TierOwnership(node, stores, home, self);
        sweeper = new TierSweeper(node, stores, ownership, offloader::isUploading);
        watch = new StoreWatch(node, stores);
        operations = new TierOperations(node, ownership, watch);
        ObjectCache.Source store = range -> range.download(stores.current());
        detours = new DetourCalls(node, store);
        downloads.downloadFrom(new Detours(store, detours, System::nanoTime));
        MetricRegistry registry = node.metrics().registry();
        registry.register("holdfast.tier.uploaded.bytes", (Gauge<Long>) offloader::uploadedBytes);
        registry.register("holdfast.tier.downloaded.bytes", (Gauge<Long>) downloads::downloadedBytes);
        registry.register("holdfast.tier.due.bytes", sum(state::leads, offloader::dueBytes));
        registry.register("holdfast.tier.stored.bytes", ofLeaders(ReplicaTierStatus::getBytes));
        registry.register("holdfast.tier.objects", ofLeaders(ReplicaTierStatus::getObjects));
        registry.register("holdfast.tier.garbage.objects", ofLeaders(ReplicaTierStatus::getGarbageObjects));
        registry.register(
                "holdfast.tier.failing.partitions",
                ofLeaders(status -> status.getProblem().isEmpty() ? 0 : 1));
        registry.register(
                "holdfast.tier.damaged.objects",
                sum(replica -> true, replica -> replica.tier().damaged().all().size()));
    }

    /** This node's replicas of the topics that can have objects. */
    public static List<PartitionReplica> replicas(ClusterState state) {
        Tier tier = state.image().tier();
        return tier.topics().isEmpty()
                ? List.of()
                : state.replicas().values().stream()
                        .filter(replica -> tier.has(replica.group().group().topicId()))
                        .toList();
    }

    private Gauge<Long> ofLeaders(ToLongFunction<ReplicaTierStatus> figure) {
        return sum(state::leads, replica -> figure.applyAsLong(replica.tier().status()));
    }

    private Gauge<Long> sum(Predicate<PartitionReplica> counts, ToLongFunction<PartitionReplica> figure) {
        return () -> replicas(state).stream().filter(counts).mapToLong(figure).sum();
    }

    @Override
    public void close() {
        detours.close();
        operations.close();
        watch.close();
        sweeper.close();
        ownership.close();
        offloader.close();
    }
}
