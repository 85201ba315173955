package io.holdfast.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a record is deleted that a later record of the same key, in the same partition, has replaced. Offsets do not change.
 *
 * @param after younger records are neither deleted nor do they replace others. A reader that reads the whole topic in less time
 *     finds the last value of every key. At most 1,000 years. null: 1 minute
 * @param within replaced records are deleted after this time at the latest, and earlier when half of the partition is new; 1 s to
 *     1 year. null: 10 minutes, or 1 day in partitions larger than 64 MiB
 * @param keepTombstones how long a record without a value, which deletes its key, stays after the records that it replaced; at most 10
 *     years. A reader that is slower may miss the deletion. null: 7 days
 */
public record Compaction(
        @Nullable Duration after,
        @Nullable Duration within,
        @Nullable Duration keepTombstones) {

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.after = after;
        builder.within = within;
        builder.keepTombstones = keepTombstones;
        return builder;
    }

    /** Each method sets the component of its name; see {@link Compaction}. Not thread-safe. */
    public static final class Builder {
        private @Nullable Duration after;
        private @Nullable Duration within;
        private @Nullable Duration keepTombstones;

        private Builder() {}

        public Builder after(@Nullable Duration after) {
            this.after = after;
            return this;
        }

        public Builder within(@Nullable Duration within) {
            this.within = within;
            return this;
        }

        public Builder keepTombstones(@Nullable Duration keepTombstones) {
            this.keepTombstones = keepTombstones;
            return this;
        }

        public Compaction build() {
            return new Compaction(after, within, keepTombstones);
        }
    }
}
