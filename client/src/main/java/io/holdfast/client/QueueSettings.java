package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How a queue consumer works. Create it with {@link #builder}.
 *
 * @param member name of the consumer, for operators and for limits per member
 * @param prefetch limit of the records that are leased to the consumer and not settled
 * @param lease how long the consumer can hold a record before it must settle it or extend the lease; null for the lease of the group
 * @param pollTimeout the longest time between two polls. After it, records that were fetched in advance go to other members
 * @param partitions only these partitions; empty for all
 * @param createWith creates the group with this configuration if it does not exist. null: the consumer then fails with GROUP_NOT_FOUND.
 *     If it has subjects and the group has others, the consumer fails with INVALID_REQUEST
 * @param adaptsPrefetch whether a {@link QueueWorker} ignores {@code prefetch}. It then holds one record for each thread, and up to 2,000 more
 *     if its handlers are quick. True unless you set {@code prefetch}
 * @param selector only records whose headers match this condition in the SQL of JMS, such as {@code region = 'eu'}. The others stay for
 *     other members. Empty: all records
 */
public record QueueSettings(
        String topic,
        String group,
        String member,
        int prefetch,
        @Nullable Duration lease,
        Duration pollTimeout,
        List<Integer> partitions,
        @Nullable QueueGroupConfig createWith,
        boolean adaptsPrefetch,
        String selector) {
    public QueueSettings {
        partitions = List.copyOf(partitions);
        if (pollTimeout.isNegative() || pollTimeout.isZero()) {
            throw new IllegalArgumentException("pollTimeout must be positive");
        }
        if (prefetch < 1 && !adaptsPrefetch) {
            throw new IllegalArgumentException("choose a prefetch of 1 or more, not " + prefetch);
        }
        pollTimeout = Timeouts.limited(pollTimeout);
    }

    /** All partitions, with a generated member name. The group is created with the cluster's defaults if it does not exist. */
    public static QueueSettings of(String topic, String group) {
        return builder(topic, group).build();
    }

    /** Starts from the defaults. */
    public static Builder builder(String topic, String group) {
        return new Builder(topic, group);
    }

    /** Starts from these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder(topic, group);
        builder.member = member;
        builder.prefetch = prefetch;
        builder.adaptsPrefetch = adaptsPrefetch;
        builder.lease = lease;
        builder.pollTimeout = pollTimeout;
        builder.partitions = partitions;
        builder.createWith = createWith;
        builder.selector = selector;
        return builder;
    }

    /** Each method sets the component of its name; see {@link QueueSettings}. Not thread-safe. */
    public static final class Builder {
        private final String topic;
        private final String group;
        private String member = "java-" + ProcessHandle.current().pid() + "-"
                + UUID.randomUUID().toString().substring(0, 8);
        private int prefetch = 100;
        private String selector = "";
        private boolean adaptsPrefetch = true;
        private @Nullable Duration lease;
        private Duration pollTimeout = Duration.ofMinutes(5);
        private List<Integer> partitions = List.of();
        private @Nullable QueueGroupConfig createWith =
                QueueGroupConfig.builder().build();

        private Builder(String topic, String group) {
            this.topic = topic;
            this.group = group;
        }

        public Builder member(String member) {
            this.member = member;
            return this;
        }

        public Builder prefetch(int prefetch) {
            this.prefetch = prefetch;
            adaptsPrefetch = false;
            return this;
        }

        public Builder lease(@Nullable Duration lease) {
            this.lease = lease;
            return this;
        }

        public Builder pollTimeout(Duration pollTimeout) {
            this.pollTimeout = pollTimeout;
            return this;
        }

        public Builder partitions(List<Integer> partitions) {
            this.partitions = partitions;
            return this;
        }

        public Builder createWith(@Nullable QueueGroupConfig createWith) {
            this.createWith = createWith;
            return this;
        }

        public Builder selector(String selector) {
            this.selector = selector;
            return this;
        }

        public QueueSettings build() {
            return new QueueSettings(
                    topic,
                    group,
                    member,
                    prefetch,
                    lease,
                    pollTimeout,
                    partitions,
                    createWith,
                    adaptsPrefetch,
                    selector);
        }
    }
}
