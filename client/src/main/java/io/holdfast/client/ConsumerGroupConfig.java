package io.holdfast.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer group works. Settings that are not set take the cluster's default.
 *
 * <p>Use the builder: the constructor changes when settings are added.
 *
 * @param start where to start in partitions that exist before the group: earliest, latest or a time. In partitions that are added later the
 *     group starts at the first record. null: earliest
 * @param sessionTimeout a member loses its partitions when the cluster has not heard from it for this time; 1 s to 10 minutes. null: 10 s
 * @param rebalanceTimeout a member loses all its partitions if it keeps one for longer than this after it was asked to release it; 1 s to 1
 *     hour. null or 60 s: 60 s, or the member's poll timeout if that is longer
 */
public record ConsumerGroupConfig(
        @Nullable Position start,
        @Nullable Duration sessionTimeout,
        @Nullable Duration rebalanceTimeout) {

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.start = start;
        builder.sessionTimeout = sessionTimeout;
        builder.rebalanceTimeout = rebalanceTimeout;
        return builder;
    }

    /** Each method sets the component of its name; see {@link ConsumerGroupConfig}. Not thread-safe. */
    public static final class Builder {
        private @Nullable Position start;
        private @Nullable Duration sessionTimeout;
        private @Nullable Duration rebalanceTimeout;

        private Builder() {}

        public Builder start(@Nullable Position start) {
            this.start = start;
            return this;
        }

        public Builder sessionTimeout(@Nullable Duration sessionTimeout) {
            this.sessionTimeout = sessionTimeout;
            return this;
        }

        public Builder rebalanceTimeout(@Nullable Duration rebalanceTimeout) {
            this.rebalanceTimeout = rebalanceTimeout;
            return this;
        }

        public ConsumerGroupConfig build() {
            return new ConsumerGroupConfig(start, sessionTimeout, rebalanceTimeout);
        }
    }
}
