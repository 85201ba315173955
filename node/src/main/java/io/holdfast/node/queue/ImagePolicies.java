package io.holdfast.node.queue;

import io.holdfast.consensus.metadata.DeadLetterTargets;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.queue.GroupStart;
import io.holdfast.consensus.queue.HeldKeys;
import io.holdfast.consensus.queue.QueuePolicies;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GrantedRange;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.QueueGroup;
import org.jspecify.annotations.Nullable;

/** The policies of queue groups, from this node's current metadata. Any thread. */
public final class ImagePolicies implements QueuePolicies {
    private final ClusterState state;
    private final ParentGates gates;
    private volatile GivenUp listener = (group, offset, failures) -> {};

    /** Learns of a record that has failed too often in the consumer of a stream. It must not block. */
    public interface GivenUp {
        void accept(QueueGroup group, long offset, int failures);
    }

    public ImagePolicies(ClusterState state, ParentGates gates) {
        this.state = state;
        this.gates = gates;
    }

    @Override
    public @Nullable QueuePolicy of(long groupId) {
        MetadataImage image = state.image();
        GroupRow group = image.groups().get(groupId);
        if (group != null && Mirrors.pauses(image, group)) {
            return of(group.toBuilder()
                    .setConfig(group.getConfig().toBuilder().setPaused(true))
                    .build());
        }
        if (group != null && DeadLetterTargets.isAwaited(image, group)) {
            return of(group.toBuilder()
                    .setConfig(group.getConfig().toBuilder().setUnlimitedFailures(true))
                    .build());
        }
        return group == null ? null : of(group);
    }

    static QueuePolicy of(GroupRow group) {
        return QueuePolicy.of(group.getTopic(), group.getConfig(), GroupStart.of(group));
    }

    @Override
    public HeldKeys heldKeys(long groupId, GroupId partition) {
        return gates.heldKeys(groupId, partition);
    }

    @Override
    public boolean excludes(long groupId, int partition) {
        GroupRow group = state.image().groups().get(groupId);
        return group != null && QueuePolicy.excludes(group.getConfig(), partition);
    }

    /** Subscriptions of Pub/Sub and groups that push do. */
    @Override
    public boolean retriesInRounds(long groupId) {
        GroupRow group = state.image().groups().get(groupId);
        return group != null && (group.hasEntry() || group.getConfig().hasPush());
    }

    @Override
    public boolean isDeleted(long groupId) {
        MetadataImage image = state.image();
        return groupId < image.groups().nextId()
                && image.groups().get(groupId) == null
                && image.draining().get(groupId) == null;
    }

    public void onGivenUp(GivenUp only) {
        listener = only;
    }

    @Override
    public void gaveUp(long groupId, GrantedRange records) {
        GroupRow group = state.image().groups().get(groupId);
        if (group == null) {
            return;
        }
        QueueGroup shown = QueueGroupOperations.toApi(group);
        for (long offset = records.getRange().getFrom();
                offset < records.getRange().getTo();
                offset++) {
            listener.accept(shown, offset, records.getFailed());
        }
    }
}
