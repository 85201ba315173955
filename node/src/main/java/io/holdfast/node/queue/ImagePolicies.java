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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The policies of queue groups, from this node's current metadata. Any thread. */
public final class ImagePolicies implements QueuePolicies {
    private final ClusterState state;
    private final ParentGates gates;
    private volatile @Nullable Reports reports;
    private volatile boolean haveProtocolsStarted;

    /** Reports the records that have failed too often in the consumer of a stream. No method may block. */
    public interface Reports {
        /** After the group has given the record up. */
        void publish(QueueGroup group, GivenUp record);

        /** Whether a topic stores the reports of this group. */
        boolean areStored(QueueGroup group);

        /** See {@link QueuePolicies#storeGivenUp}. */
        CompletableFuture<Integer> store(QueueGroup group, List<GivenUp> records);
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

    public void onGivenUp(Reports only) {
        reports = only;
    }

    /** Until then, no consumer gives a record up, because a topic may store the report. */
    public void protocolsStarted() {
        haveProtocolsStarted = true;
    }

    @Override
    public boolean storesGivenUp(long groupId) {
        if (!haveProtocolsStarted) {
            return true;
        }
        GroupRow group = state.image().groups().get(groupId);
        Reports known = reports;
        return group != null && known != null && known.areStored(QueueGroupOperations.toApi(group));
    }

    @Override
    public CompletableFuture<Integer> storeGivenUp(long groupId, List<GivenUp> records) {
        GroupRow group = state.image().groups().get(groupId);
        Reports known = reports;
        return group == null || known == null
                ? CompletableFuture.completedFuture(0)
                : known.store(QueueGroupOperations.toApi(group), records);
    }

    @Override
    public void gaveUp(long groupId, GrantedRange records) {
        GroupRow group = state.image().groups().get(groupId);
        Reports known = reports;
        if (group == null || known == null) {
            return;
        }
        QueueGroup shown = QueueGroupOperations.toApi(group);
        for (long offset = records.getRange().getFrom();
                offset < records.getRange().getTo();
                offset++) {
            known.publish(shown, new GivenUp(offset, records.getFailed()));
        }
    }
}
