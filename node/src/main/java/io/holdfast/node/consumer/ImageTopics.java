package io.holdfast.node.consumer;

import io.holdfast.consensus.consumer.TopicSource;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.ParentPartition;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The topics in this node's current metadata, without system topics. Any thread. */
public final class ImageTopics implements TopicSource {
    private final ClusterState state;

    public ImageTopics(ClusterState state) {
        this.state = state;
    }

    @Override
    public @Nullable Topic topic(String name) {
        TopicRow row = state.image().topic(name);
        return row == null || !TopicRole.permits(row, TopicUse.LIST) ? null : topic(row);
    }

    @Override
    public Collection<Topic> topicsWithPrefix(String prefix) {
        List<Topic> topics = new ArrayList<>();
        for (TopicRow row : state.image().topics().tailMap(prefix, true).values()) {
            if (!row.getName().startsWith(prefix)) {
                break;
            }
            if (TopicRole.permits(row, TopicUse.MATCH)) {
                topics.add(topic(row));
            }
        }
        return topics;
    }

    private static Topic topic(TopicRow row) {
        return new Topic(row.getTopicId(), row.getName(), row.getAssignmentsCount());
    }

    @Override
    public Set<String> racks(Topic topic, int partition) {
        MetadataImage image = state.image();
        TopicRow row = image.topic(topic.name());
        if (row == null || row.getTopicId() != topic.id() || partition >= row.getAssignmentsCount()) {
            return Set.of();
        }
        Set<String> racks = new HashSet<>();
        for (int nodeId : row.getAssignments(partition).getReplicaNodesList()) {
            NodeRow node = image.nodes().get(nodeId);
            if (node != null && !node.getRack().isEmpty()) {
                racks.add(node.getRack());
            }
        }
        return racks;
    }

    @Override
    public Map<Integer, Parent> parents(Topic topic) {
        TopicRow row = state.image().topic(topic.name());
        if (row == null || row.getTopicId() != topic.id() || !TopicKeys.hasGrown(row)) {
            return Map.of();
        }
        Map<Integer, Parent> parents = new HashMap<>();
        for (int p = 0; p < row.getAssignmentsCount(); p++) {
            if (row.getAssignments(p).hasParent()) {
                ParentPartition parent = row.getAssignments(p).getParent();
                parents.put(p, new Parent(parent.getPartition(), end(parent)));
            }
        }
        return parents;
    }

    /** A consumer commits the offset after its last record, so it would never reach the end of aborted ones. */
    private static long end(ParentPartition parent) {
        if (parent.hasRecordsEnd()) {
            return parent.getRecordsEnd();
        }
        return parent.hasEndOffset() ? parent.getEndOffset() : Long.MAX_VALUE;
    }

    @Override
    public boolean isDeleted(long topicId) {
        MetadataImage image = state.image();
        return topicId < image.nextTopicId() && image.topic(topicId) == null;
    }

    @Override
    public long nextTopicId() {
        return state.image().nextTopicId();
    }
}
