package io.holdfast.consensus.metadata;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.TopicRow;
import java.util.stream.Stream;

/** Tells from the metadata in which topics records can wait for bound queues. */
public final class RelayedTopics {
    private RelayedTopics() {}

    /** With the deleted ones that stay for such records. */
    public static Stream<TopicRow> of(MetadataImage image) {
        return image.topicsIncludingDeleted().values().stream()
                .filter(topic -> topic.hasDeletedHome() || isRelayed(image, topic));
    }

    /** The deleted topics that stay for such records. It visits no topic of a user. */
    public static Stream<TopicRow> deleted(MetadataImage image) {
        return Topics.deleted(image.topicsIncludingDeleted()).values().stream().filter(TopicRow::hasDeletedHome);
    }

    /** Only MQTT sessions leave records for the relay in a home by name. */
    private static boolean isRelayed(MetadataImage image, TopicRow topic) {
        return !Topics.isSystem(topic.getName())
                && (SubjectHomes.storesSubjects(topic)
                        || topic.getEndedClaimsCount() > 0
                        || topic.getHasRestoredRelay()
                        || (image.topic(Topics.SESSIONS) != null
                                && image.homes().byName(topic.getName()) != null));
    }

    /** Whether a queue could miss records if the topic ended now. A read-only topic leaves its records to the other side of its mirror. */
    public static boolean owesRecords(MetadataImage image, TopicRow topic) {
        return isRelayed(image, topic) && !Mirrors.isReadOnly(topic) && hasRoutes(image, topic);
    }

    /** Whether a present or removed binding can take a record of the topic to a queue. */
    public static boolean hasRoutes(MetadataImage image, TopicRow topic) {
        return topic.getHasRestoredRelay()
                || !image.namespaces().root().bindingsFrom(Namespace.SUBJECTS).isEmpty()
                || !image.removedRoutes().all().isEmpty();
    }
}
