package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.Start;
import org.jspecify.annotations.Nullable;

/** Which queue groups a stream can have. The metadata group decides, so one of two racing groups of a work queue fails. */
public final class StreamGroups {
    private StreamGroups() {}

    /** Whether the group cannot be created. If so, the reply says why. */
    static boolean refuses(MetadataImage image, TopicRow topic, QueueConfig config, CommandContext context) {
        String obstacle = obstacle(image, topic, config);
        if (obstacle != null) {
            context.refuse(obstacle);
        }
        return obstacle != null;
    }

    private static @Nullable String obstacle(MetadataImage image, TopicRow topic, QueueConfig config) {
        if (config.hasStreamConsumer() && !topic.getConfig().hasStream()) {
            return "remove stream_consumer: '" + topic.getName() + "' is no stream";
        }
        if (!isWorkQueue(topic)) {
            return null;
        }
        Start start = config.getStart();
        if (!config.getFilter().isEmpty()
                || start.hasLatest()
                || start.getOffset() != 0
                || start.getTime().getSeconds() > 0
                || config.getStreamConsumer().getLastPerSubjectUntil() != 0) {
            return "start the group at the earliest record, and without a filter: '" + topic.getName()
                    + "' is a work queue, which would delete the other records unprocessed";
        }
        return image.groups().of(topic.getName()).stream()
                        .anyMatch(other ->
                                SubjectFilter.anyOverlap(other.getConfig().getSubjectsList(), config.getSubjectsList()))
                ? "choose other subjects: '" + topic.getName()
                        + "' is a work queue, and another group gets some of them"
                : null;
    }

    /** On a work queue, the records that the group has passed over would count as processed. */
    static boolean mayChangeSubjects(MetadataImage image, GroupRow group) {
        return group.getConfig().hasStreamConsumer() && !isWorkQueue(image.topic(group.getTopic()));
    }

    /** Whether the topic is a stream that removes the records which its groups have finished. A mirror leaves that to its source. */
    public static boolean deletesSettled(TopicRow topic) {
        return TopicRole.permits(topic, TopicUse.EXPIRE) && hasSettledRetention(topic);
    }

    public static boolean hasSettledRetention(TopicRow topic) {
        return isWorkQueue(topic)
                || topic.getConfig().getStream().getSettled() == SettledRetention.SETTLED_RETENTION_INTEREST;
    }

    public static boolean isWorkQueue(@Nullable TopicRow topic) {
        return topic != null
                && topic.getConfig().getStream().getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }
}
