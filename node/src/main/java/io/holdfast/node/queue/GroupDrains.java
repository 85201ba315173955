package io.holdfast.node.queue;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.DeadLetterSource;
import io.holdfast.consensus.queue.QueueCoordinator;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConfirmDrainsCommand;
import io.holdfast.internal.v1.ConfirmedDrain;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the deleted queue groups in the partitions that this node leads. It makes the dead letters that were due, waits until {@link
 * DeadLetterMover} has moved them, and tells the metadata. It stores nothing, so a new leader simply continues. Any thread.
 */
final class GroupDrains implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDrains.class);
    private static final long ROUND_MS = 200;
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final ClusterState state;
    /** Those that are being checked or confirmed. */
    private final Set<ConfirmedDrain> busy = ConcurrentHashMap.newKeySet();

    private final BlockingQueue<ConfirmedDrain> finished = new LinkedBlockingQueue<>();
    private final RepeatedTask rounds;

    GroupDrains(NodeContext node) {
        this.node = node;
        this.state = node.state();
        rounds = new RepeatedTask(
                this::round, () -> !state.image().draining().all().isEmpty(), ROUND_MS, node.executor(), node.timer());
    }

    private void round() {
        confirmFinished();
        for (DrainingGroupRow row : state.image().draining().all()) {
            row.getPartitionsList().forEach(partition -> check(row, partition));
        }
    }

    private void confirmFinished() {
        List<ConfirmedDrain> drains = new ArrayList<>();
        if (finished.drainTo(drains) > 0) {
            MetadataCommand command = MetadataCommand.newBuilder()
                    .setConfirmDrains(ConfirmDrainsCommand.newBuilder().addAllConfirmed(drains))
                    .build();
            node.metadata()
                    .submit(command, PATIENCE)
                    .whenComplete((reply, checkedAgain) -> drains.forEach(busy::remove));
        }
    }

    private void check(DrainingGroupRow row, int partition) {
        GroupRow group = row.getGroup();
        PartitionReplica replica = state.replica(GroupId.ofPartition(group.getTopicId(), partition));
        ConfirmedDrain drain = ConfirmedDrain.newBuilder()
                .setGroupId(group.getGroupId())
                .setPartition(partition)
                .build();
        if (replica == null || !state.leads(replica) || !busy.add(drain)) {
            return;
        }
        CompletableFuture.completedFuture(replica)
                .thenCompose(leader -> isDrained(row, leader))
                .exceptionally(failure -> {
                    LOG.debug("cannot drain group {} of {} yet", group.getName(), group.getTopic(), failure);
                    return false;
                })
                .thenAccept(isDrained -> {
                    if (isDrained) {
                        finished.add(drain);
                    } else {
                        busy.remove(drain);
                    }
                });
    }

    /** The first barrier shows all records to the sweep. The second shows the letters that another leader has made meanwhile. */
    private static CompletableFuture<Boolean> isDrained(DrainingGroupRow row, PartitionReplica replica) {
        long groupId = row.getGroup().getGroupId();
        QueueCoordinator queues = replica.queues().coordinator();
        if (hasLetters(queues, groupId)) {
            return replica.queues().whenActive().thenApply(ok -> false);
        }
        return replica.barrier()
                .thenCompose(ok -> queues.sweeps().drain(groupId, ImagePolicies.of(row.getGroup()), row.getDeletedMs()))
                .thenCompose(isSwept -> replica.barrier().thenApply(ok -> isSwept && !hasLetters(queues, groupId)));
    }

    private static boolean hasLetters(QueueCoordinator queues, long groupId) {
        return queues.deadLetters().next(groupId) != DeadLetterSource.Target.NONE;
    }

    @Override
    public void close() {
        rounds.close();
    }
}
