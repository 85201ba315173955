package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.NodeState;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives three replicas to the topics that have one only because their cluster was small. The controller proposes the command when it
 * {@link #isDue}, and then copies the partitions as after any change of that number.
 */
public final class DefaultReplicas {
    public static final int COUNT = 3;

    private DefaultReplicas() {}

    /** Whether the command would change a topic. */
    public static boolean isDue(MetadataImage image) {
        boolean hasNodes = hasEnoughNodes(image);
        return image.supports(FeatureLevel.SIXTH)
                && image.topics().values().stream().anyMatch(topic -> isDue(topic, hasNodes));
    }

    private static boolean isDue(TopicRow topic, boolean hasNodes) {
        return topic.getReplicas() < COUNT && (!topic.hasDefaultReplicas() || (topic.getDefaultReplicas() && hasNodes));
    }

    private static boolean hasEnoughNodes(MetadataImage image) {
        ClusterNodes cluster = image.clusterNodes();
        return image.nodes().keySet().stream()
                        .filter(node -> cluster.state(node) == NodeState.NODE_STATE_ACTIVE && !cluster.isLost(node))
                        .count()
                >= COUNT;
    }

    static MetadataImage raise(MetadataImage image, CommandContext context) {
        boolean hasNodes = hasEnoughNodes(image);
        List<TopicRow> changed = new ArrayList<>();
        int raised = 0;
        for (TopicRow topic : image.topics().values()) {
            if (isDue(topic, hasNodes)) {
                TopicRow.Builder row = topic.toBuilder().setDefaultReplicas(isDefault(image, topic));
                if (row.getDefaultReplicas() && hasNodes) {
                    row.setReplicas(COUNT).setVersion(context.index());
                    raised++;
                }
                changed.add(row.build());
            }
        }
        if (raised > 0) {
            context.events().add(raised + " topics now require the default of " + COUNT + " replicas instead of 1");
        }
        return changed.isEmpty()
                ? image
                : image.with(context.index(), image.section(Topics.class).with(changed));
    }

    /**
     * A topic from below level 6 does not say whether a user has chosen its single replica. A small cluster leaves no choice, and neither
     * does a topic that the nodes create.
     */
    private static boolean isDefault(MetadataImage image, TopicRow topic) {
        if (topic.hasDefaultReplicas()) {
            return topic.getDefaultReplicas();
        }
        return image.nodes().size() < COUNT
                || !TopicRole.ORDINARY.isOf(topic)
                || topic.getDeadLettersOf() != 0
                || image.namespaces().isQueue(topic.getName());
    }
}
