package io.holdfast.client;

import java.time.Duration;
import java.util.List;

/**
 * How a member of a consumer group works. Create it with {@link #builder}.
 *
 * @param topics names, or prefixes that end with {@code *}
 * @param config of the group if it does not exist yet
 * @param instance name of this member, which it keeps over restarts. If it is back within the session timeout, it gets the same partitions;
 *     empty for none
 * @param rack the group prefers partitions with a replica in this rack; empty for {@link ClientSettings#rack}
 * @param commitEvery how often {@link GroupConsumer#poll} commits the records of earlier polls. Zero: never; use {@link
 *     GroupConsumer#commit}
 * @param pollTimeout the longest time between two polls. After it, the partitions move to other members
 * @param bytesAheadMax bytes to fetch in advance for each partition
 */
public record GroupConsumerSettings(
        String group,
        List<String> topics,
        ConsumerGroupConfig config,
        String instance,
        String rack,
        ReadMode mode,
        Duration commitEvery,
        Duration pollTimeout,
        int bytesAheadMax) {

    public GroupConsumerSettings {
        topics = List.copyOf(topics);
        if (pollTimeout.isNegative() || pollTimeout.isZero()) {
            throw new IllegalArgumentException("pollTimeout must be positive");
        }
        if (commitEvery.isNegative()) {
            throw new IllegalArgumentException("commitEvery must not be negative: to commit by hand, set it to zero");
        }
        pollTimeout = Timeouts.limited(pollTimeout);
        commitEvery = Timeouts.limited(commitEvery);
    }

    /** Starts with the earliest record and commits every second. */
    public static GroupConsumerSettings of(String group, String... topics) {
        return builder(group, topics).build();
    }

    /** Starts from the defaults. */
    public static Builder builder(String group, String... topics) {
        return new Builder(group, List.of(topics));
    }

    /** Starts from these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder(group, topics);
        builder.config = config;
        builder.instance = instance;
        builder.rack = rack;
        builder.mode = mode;
        builder.commitEvery = commitEvery;
        builder.pollTimeout = pollTimeout;
        builder.bytesAheadMax = bytesAheadMax;
        return builder;
    }

    /** Each method sets the component of its name; see {@link GroupConsumerSettings}. Not thread-safe. */
    public static final class Builder {
        private final String group;
        private final List<String> topics;
        private ConsumerGroupConfig config = ConsumerGroupConfig.builder().build();
        private String instance = "";
        private String rack = "";
        private ReadMode mode = ReadMode.leader();
        private Duration commitEvery = Duration.ofSeconds(1);
        private Duration pollTimeout = Duration.ofMinutes(5);
        private int bytesAheadMax = 1 << 20;

        private Builder(String group, List<String> topics) {
            this.group = group;
            this.topics = topics;
        }

        public Builder config(ConsumerGroupConfig config) {
            this.config = config;
            return this;
        }

        public Builder instance(String instance) {
            this.instance = instance;
            return this;
        }

        public Builder rack(String rack) {
            this.rack = rack;
            return this;
        }

        public Builder mode(ReadMode mode) {
            this.mode = mode;
            return this;
        }

        public Builder commitEvery(Duration commitEvery) {
            this.commitEvery = commitEvery;
            return this;
        }

        public Builder pollTimeout(Duration pollTimeout) {
            this.pollTimeout = pollTimeout;
            return this;
        }

        public Builder bytesAheadMax(int bytesAheadMax) {
            this.bytesAheadMax = bytesAheadMax;
            return this;
        }

        public GroupConsumerSettings build() {
            return new GroupConsumerSettings(
                    group, topics, config, instance, rack, mode, commitEvery, pollTimeout, bytesAheadMax);
        }
    }
}
