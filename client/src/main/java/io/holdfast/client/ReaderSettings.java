package io.holdfast.client;

import io.holdfast.subject.SubjectFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a reader reads. Create it with {@link #builder}.
 *
 * @param partition null for all partitions
 * @param until where to stop, exclusive. null: at the end of the topic when the reader starts, unless {@code follow} is true
 * @param follow whether to wait for new records at the end of the log, until the reader is closed or reaches {@code until}
 * @param node read only from the node at this address; null to choose the node automatically
 * @param bytesAheadMax bytes to fetch in advance for each partition
 * @param subjects read only the records whose subject matches one of these filters, such as {@code orders.eu.>}; at most 100. Empty: all
 */
public record ReaderSettings(
        String topic,
        @Nullable Integer partition,
        Position from,
        @Nullable Position until,
        boolean follow,
        ReadMode mode,
        @Nullable String node,
        int bytesAheadMax,
        List<String> subjects) {

    /** @throws IllegalArgumentException if a filter is invalid */
    public ReaderSettings {
        subjects = List.copyOf(subjects);
        subjects.forEach(SubjectFilter::parse);
    }

    /** All partitions, from the earliest record to the end. */
    public static ReaderSettings of(String topic) {
        return builder(topic).build();
    }

    /** Starts from the defaults. */
    public static Builder builder(String topic) {
        return new Builder(topic);
    }

    /** Starts from these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder(topic);
        builder.partition = partition;
        builder.from = from;
        builder.until = until;
        builder.follow = follow;
        builder.mode = mode;
        builder.node = node;
        builder.bytesAheadMax = bytesAheadMax;
        builder.subjects = subjects;
        return builder;
    }

    /** Each method sets the component of its name; see {@link ReaderSettings}. Not thread-safe. */
    public static final class Builder {
        private final String topic;
        private @Nullable Integer partition;
        private Position from = Position.earliest();
        private @Nullable Position until;
        private boolean follow = false;
        private ReadMode mode = ReadMode.leader();
        private @Nullable String node;
        private int bytesAheadMax = 2 << 20;
        private List<String> subjects = List.of();

        private Builder(String topic) {
            this.topic = topic;
        }

        public Builder partition(@Nullable Integer partition) {
            this.partition = partition;
            return this;
        }

        public Builder from(Position from) {
            this.from = from;
            return this;
        }

        public Builder until(@Nullable Position until) {
            this.until = until;
            return this;
        }

        public Builder follow(boolean follow) {
            this.follow = follow;
            return this;
        }

        public Builder mode(ReadMode mode) {
            this.mode = mode;
            return this;
        }

        public Builder node(@Nullable String node) {
            this.node = node;
            return this;
        }

        public Builder bytesAheadMax(int bytesAheadMax) {
            this.bytesAheadMax = bytesAheadMax;
            return this;
        }

        public Builder subjects(List<String> subjects) {
            this.subjects = subjects;
            return this;
        }

        public Builder subjects(String... subjects) {
            return subjects(List.of(subjects));
        }

        public ReaderSettings build() {
            return new ReaderSettings(topic, partition, from, until, follow, mode, node, bytesAheadMax, subjects);
        }
    }
}
