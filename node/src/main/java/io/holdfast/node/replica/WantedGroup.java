package io.holdfast.node.replica;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import java.util.Collection;
import java.util.List;

/**
 * The intended state of a partition's group, from the metadata. Immutable.
 *
 * @param members intended members; empty if the partition does not exist
 * @param unconfirmedChange the change of nodes that is not confirmed yet; 0 if there is none
 */
public record WantedGroup(List<Peer> members, long unconfirmedChange) {
    static final WantedGroup NOTHING = new WantedGroup(List.of(), 0);

    public static WantedGroup of(MetadataImage image, GroupId group) {
        TopicRow topic = image.topicIncludingDeleted(group.topicId());
        if (topic == null || group.partition() >= topic.getAssignmentsCount()) {
            return NOTHING;
        }
        PartitionAssignment assignment = topic.getAssignments(group.partition());
        return new WantedGroup(image.peers(topic, group.partition()), assignment.getUnconfirmedChange());
    }

    /** Whether a group with these members has reached the intended state, and the metadata has recorded that. */
    public boolean isReached(Collection<Peer> now) {
        return unconfirmedChange == 0 && isMembers(now);
    }

    public boolean isMembers(Collection<Peer> now) {
        return Peer.names(now).equals(Peer.names(members));
    }
}
