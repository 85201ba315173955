package io.holdfast.node.queue.snapshot;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.SoughtPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations on queue groups that the service of snapshots needs. Any thread; does not block. */
public interface SnapshotGroups {
    /** @throws Refusal if the topic or group does not exist */
    GroupRow get(String topic, String name);

    /** @throws Refusal if a group of this topic cannot have the name */
    void checkName(String topic, String name);

    /** Gives a group the state of a snapshot of its topic. Completes with a result for each partition. */
    CompletableFuture<List<SoughtPartition>> seek(
            RequestContext context, GroupRow group, GroupSnapshotRow snapshot, boolean planOnly);

    /** Creates a group with the state of a snapshot. */
    CompletableFuture<QueueGroup> create(
            RequestContext context, String name, QueueConfig config, GroupSnapshotRow snapshot);
}
