package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionName;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.ReportSurvivorCommand;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.replica.ReplicaRecoveries;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this node's steps in the recoveries that the metadata name (docs/design/recovery.md). Nothing here is stored, and a step that fails
 * is repeated. One thread at a time calls {@link #tick}; other threads do the work.
 */
public final class RecoverySteps {
    public static final long TICK_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(RecoverySteps.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ReplicaRecoveries replicas;
    private final NodeIdentity identity;
    private final ClusterState state;
    private final MetadataClient metadata;
    private final Executor workers;
    private final Set<GroupId> busy = ConcurrentHashMap.newKeySet();
    private final Set<GroupId> failing = ConcurrentHashMap.newKeySet();

    /** The last version of the metadata that needed no step. */
    private volatile long idleVersion;

    /** @param workers threads that may be busy for long, because they read whole replicas */
    public RecoverySteps(
            ReplicaRecoveries replicas,
            NodeIdentity identity,
            ClusterState state,
            MetadataClient metadata,
            Executor workers) {
        this.replicas = replicas;
        this.identity = identity;
        this.state = state;
        this.metadata = metadata;
        this.workers = workers;
    }

    /** Whether a {@link #tick} is due. After a start, the image can be older than one on which this node has acted. */
    public boolean isNeeded() {
        return !state.isLoading() && state.image().version() != idleVersion;
    }

    public void tick() {
        MetadataImage image = state.image();
        try {
            identity.storeRemoved(image.clusterNodes().removed());
        } catch (IOException e) {
            LOG.warn("cannot store the removed nodes yet: {}", e.getMessage());
            return;
        }
        Map<GroupId, PartitionRecovery> recoveries = Recoveries.underWay(image);
        recoveries.forEach((group, recovery) -> {
            if (Recoveries.awaitedNodes(image, recovery).contains(state.nodeId()) && busy.add(group)) {
                workers.execute(() -> attempt(group, recovery.getId()));
            }
        });
        if (recoveries.isEmpty()) {
            idleVersion = image.version();
        }
    }

    private void attempt(GroupId group, long recovery) {
        try {
            PartitionAssignment partition = state.image().partition(group);
            if (partition != null && partition.getRecovery().getId() == recovery) {
                step(group, partition);
            }
            failing.remove(group);
        } catch (IOException | RuntimeException e) {
            if (failing.add(group)) {
                LOG.warn("a step in the recovery of {} failed and will be repeated", group, e);
            }
        } finally {
            busy.remove(group);
        }
    }

    private void step(GroupId group, PartitionAssignment partition) throws IOException {
        PartitionRecovery recovery = partition.getRecovery();
        PartitionReplica replica = state.replica(group);
        boolean isAwaited = recovery.getAwaitedNodesList().contains(state.nodeId());
        if (replica == null) {
            if (isAwaited
                    && !partition.getReplicaNodesList().contains(state.nodeId())) { // otherwise it is about to be added
                report(group, recovery, Optional.empty());
            }
        } else if (Recoveries.isChosen(recovery, identity.self())) {
            replicas.continueAlone(replica, partition);
        } else if (isAwaited && replicas.seal(replica, recovery.getId())) {
            report(group, recovery, replicas.verify(replica));
        }
    }

    private void report(GroupId group, PartitionRecovery recovery, Optional<Survivor> survivor) {
        ReportSurvivorCommand.Builder report = ReportSurvivorCommand.newBuilder()
                .setPartition(
                        PartitionName.newBuilder().setTopicId(group.topicId()).setPartition(group.partition()))
                .setRecovery(recovery.getId())
                .setNodeId(state.nodeId());
        survivor.ifPresent(report::setSurvivor);
        metadata.submit(MetadataCommand.newBuilder().setReportSurvivor(report).build(), PATIENCE)
                .thenCompose(reply -> metadata.applied(reply.getIndex(), PATIENCE))
                .join();
    }
}
