package io.holdfast.cli.declare;

import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.TopicConfig;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Names a setting in which two configurations differ, and that only the creation decides. An update with a whole configuration does not send
 * such a setting if it has its default, so the cluster cannot refuse the difference.
 */
public final class CreationSettings {
    private CreationSettings() {}

    public static Optional<String> difference(TopicConfig one, TopicConfig other) {
        if (one.partitioner() != other.partitioner()) {
            return Optional.of("partitioner");
        }
        if ((one.stream() == null) != (other.stream() == null)) {
            return Optional.of("setting 'stream'");
        }
        return one.ephemeral() == other.ephemeral() ? Optional.empty() : Optional.of("setting 'ephemeral'");
    }

    public static Optional<String> difference(QueueGroupConfig one, QueueGroupConfig other) {
        if (!Set.copyOf(one.subjects()).equals(Set.copyOf(other.subjects()))) {
            return Optional.of("subjects");
        }
        if (!Objects.equals(one.filter(), other.filter())) {
            return Optional.of("filter");
        }
        if ((one.streamConsumer() == null) != (other.streamConsumer() == null)) {
            return Optional.of("setting 'stream-consumer'");
        }
        return one.ephemeral() == other.ephemeral() ? Optional.empty() : Optional.of("setting 'ephemeral'");
    }
}
