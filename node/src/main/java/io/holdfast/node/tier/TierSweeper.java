package io.holdfast.node.tier;

import com.google.common.collect.MapMaker;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.Tier;
import io.holdfast.consensus.offload.ObjectNames;
import io.holdfast.consensus.offload.Sweep;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.tier.DamagedObjects;
import io.holdfast.consensus.tier.ReplicaTier.Work;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.TierMetadataCommand;
import io.holdfast.internal.v1.TieredTopicRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.record.WallClock;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes objects on a thread of its own: the garbage of the partitions that this node leads, and, on the leader of the metadata, all objects
 * of deleted topics. It waits long before that, so that replicas that are behind can finish their reads, and late uploads have arrived.
 */
final class TierSweeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierSweeper.class);
    private static final long ROUND_MS_MAX = 30_000;
    private static final int DELETED_TOPIC_FACTOR = 24;
    private static final int NAMES_PER_LIST = 1000;
    private static final Duration METADATA_PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final TierStores stores;
    private final TierOwnership ownership;
    private final Predicate<PartitionReplica> isUploading;
    private final long delayMs;
    private final ExecutorService thread = ThreadPools.upTo(1, ThreadPools.daemons("tier-sweeper"));
    private final Map<PartitionReplica, Sweep> sweeps =
            new MapMaker().weakKeys().makeMap();
    private final RepeatedTask rounds;
    private String adoptedBy = "";

    TierSweeper(NodeContext node, TierStores stores, TierOwnership ownership, Predicate<PartitionReplica> isUploading) {
        this.node = node;
        this.stores = stores;
        this.ownership = ownership;
        this.isUploading = isUploading;
        this.delayMs = node.config().tierDeleteAfter().toMillis();
        rounds = new RepeatedTask(
                this::round,
                () -> !node.state().image().tier().topics().isEmpty(),
                roundMs(node.config()),
                ThreadPools.untilStopped(thread),
                node.timer());
    }

    static long roundMs(NodeConfig config) {
        return Math.min(ROUND_MS_MAX, config.tierDeleteAfter().toMillis());
    }

    private void round() {
        Tier tier = node.state().image().tier();
        if (!tier.adoptedBy().equals(adoptedBy)) {
            adoptedBy = tier.adoptedBy();
            sweeps.clear();
        }
        Predicate<String> mayDelete = writer -> tier.mayDelete(node.state().clusterId(), writer);
        for (PartitionReplica replica : TierServices.replicas(node.state())) {
            try {
                if (node.state().leads(replica)) {
                    sweep(replica, mayDelete);
                }
                replica.tier().report(Work.DELETION, null);
                checkDamagedAgain(replica);
            } catch (IOException e) {
                replica.tier().report(Work.DELETION, "a deletion has failed: " + e.getMessage());
            } catch (RuntimeException e) {
                LOG.debug("cannot sweep {} yet: {}", replica.group().group(), e.getMessage());
            }
        }
        for (TieredTopicRow topic : tier.topics().values()) {
            if (isDue(topic) && node.metadata().isLeader()) {
                try {
                    sweep(topic.getTopicId(), mayDelete);
                } catch (IOException | RuntimeException e) {
                    LOG.warn(
                            "cannot delete the objects of the deleted topic {}: {}",
                            topic.getTopicId(),
                            e.getMessage());
                }
            }
        }
    }

    private void sweep(PartitionReplica replica, Predicate<String> mayDelete) throws IOException {
        long beforeMs = WallClock.millis() - delayMs;
        if (!isUploading.test(replica)) {
            Sweep.endOldIntent(replica, replica.commands()::commit, beforeMs);
        }
        Sweep sweep = sweeps.computeIfAbsent(replica, first -> new Sweep());
        boolean hasMore = replica.tier().head().getGarbageCount() > 0;
        while (hasMore && !thread.isShutdown() && ownership.mayDelete()) {
            hasMore = sweep.run(replica, stores.current(), replica.commands()::commit, beforeMs, mayDelete);
        }
    }

    /** Forgets the damage of objects that were put back, or whose records are deleted. */
    private void checkDamagedAgain(PartitionReplica replica) {
        for (DamagedObjects.Finding finding : replica.tier().damaged().all()) {
            try {
                if (finding.untilOffset() > replica.log().firstOffset()) {
                    finding.range().download(stores.current());
                }
                replica.tier().damaged().remove(finding);
            } catch (IOException e) {
                LOG.debug("still not readable: {}", e.getMessage());
            }
        }
    }

    /** A deleted topic can stay for a backup or for dead letters. */
    private boolean isDue(TieredTopicRow topic) {
        return topic.hasDeletedMs()
                && WallClock.millis() - topic.getDeletedMs() > DELETED_TOPIC_FACTOR * delayMs
                && node.state().image().topicIncludingDeleted(topic.getTopicId()) == null;
    }

    /** The topic stays in the metadata while it has objects that only an adoption lets this cluster delete. */
    private void sweep(long topicId, Predicate<String> mayDelete) throws IOException {
        if (!ownership.mayDelete()) {
            return;
        }
        ObjectStore store = stores.current();
        boolean hasInherited = false;
        for (String writer : store.topFolders()) {
            String folder = ObjectNames.folder(writer, topicId);
            if (mayDelete.test(writer)) {
                empty(store, folder);
            } else if (ClusterIds.isSuperseded(writer, node.state().clusterId())) {
                hasInherited |= !store.list(folder, 1).isEmpty();
            }
        }
        if (!hasInherited) {
            MetadataCommand swept = MetadataCommand.newBuilder()
                    .setTier(TierMetadataCommand.newBuilder().setSweptTopicId(topicId))
                    .build();
            node.metadata().submit(swept, METADATA_PATIENCE).join();
        }
    }

    /** An object that cannot be deleted does not hold back the others. */
    private void empty(ObjectStore store, String folder) throws IOException {
        List<String> previous = List.of();
        String cause = "";
        for (List<String> names = store.list(folder, NAMES_PER_LIST);
                !names.isEmpty();
                names = store.list(folder, NAMES_PER_LIST)) {
            if (names.equals(previous) || thread.isShutdown()) {
                throw new IOException(store + folder + " still has objects" + cause);
            }
            for (String name : names) {
                try {
                    store.delete(name);
                } catch (IOException e) {
                    cause = ": " + e.getMessage();
                    store.list(folder, 1); // fails if the whole store does
                }
            }
            previous = names;
        }
    }

    @Override
    public void close() {
        rounds.close();
        thread.shutdown();
    }
}
