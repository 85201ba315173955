package io.holdfast.node.queue.snapshot;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.GroupSnapshots;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.record.WallClock;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the service of snapshots, and removes snapshots once per second. The leader of the metadata deletes those that have expired. The
 * leader of each partition deletes the states of those that the metadata no longer have. Both only compare what is stored, so a new leader
 * continues the work.
 */
public final class SnapshotServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotServices.class);
    private static final long ROUND_MS = 1000;
    /** Hibernated partitions are checked only in one of this many rounds. */
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;

    private final NodeContext node;
    private final SnapshotDirectory directory;
    private final RepeatedTask rounds;
    /** Deletions that are under way, by what they delete. A slow one is not repeated. */
    private final Set<Object> deleting = ConcurrentHashMap.newKeySet();

    private int round;

    private record State(GroupId partition, long snapshotId) {}

    public SnapshotServices(NodeContext node, AppendValidator appends, SnapshotGroups groups) {
        this.node = node;
        directory = new SnapshotDirectory(node);
        SnapshotPartitions partitions = new SnapshotPartitions(node, appends);
        node.api().addInternal(partitions.service());
        node.api().add(new SnapshotOperations(node, directory, partitions, groups).service());
        rounds = new RepeatedTask(
                this::removeSnapshots,
                () -> node.state().image().snapshots().wasUsed(),
                ROUND_MS,
                node.executor(),
                node.timer());
    }

    private void removeSnapshots() {
        ClusterState state = node.state();
        GroupSnapshots snapshots = state.image().snapshots();
        if (node.metadata().isLeader() && snapshots.hasExpired(WallClock.millis())) {
            delete("expired snapshots", directory::deleteExpired);
        }
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        state.replicas().forEach((partition, replica) -> {
            if ((replica.isOpen() || includesHibernated) && state.leads(replica)) {
                deleteStates(partition, replica.queues(), snapshots);
            }
        });
    }

    private void deleteStates(GroupId partition, ReplicaQueues queues, GroupSnapshots snapshots) {
        try {
            for (long id : queues.snapshotIds()) {
                if (snapshots.isDeleted(id)) {
                    delete(
                            new State(partition, id),
                            () -> queues.whenActive()
                                    .thenCompose(ok ->
                                            queues.coordinator().snapshots().delete(id)));
                }
            }
        } catch (Refusal e) {
            LOG.debug("cannot read the snapshots of {} yet: {}", partition, e.message());
        }
    }

    private void delete(Object what, Supplier<CompletableFuture<Void>> deletion) {
        if (deleting.add(what)) {
            CompletableFuture.completedFuture(deletion)
                    .thenCompose(Supplier::get)
                    .whenComplete((ok, failure) -> {
                        deleting.remove(what);
                        if (failure != null) {
                            LOG.debug("could not delete {} yet: {}", what, failure.getMessage());
                        }
                    });
        }
    }

    @Override
    public void close() {
        rounds.close();
    }
}
