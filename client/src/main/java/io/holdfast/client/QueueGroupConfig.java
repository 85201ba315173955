package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a queue group delivers records. Settings that are not set take the cluster's default.
 *
 * <p>Use the builder: the constructor changes when settings are added.
 *
 * @param start where a new group starts. null: at the earliest record. It has no effect on an existing group
 * @param lease how long a member can hold a record before it must settle it or extend the lease; 100 ms to 12 hours. null: 30 s
 * @param failuresMax a record is dead after this many failures; at most 1,000. 0: 10
 * @param retryDelay delay before the first retry. It doubles with each failure. null: 1 s
 * @param retryDelayMax upper limit of the retry delay. null: 5 minutes
 * @param inFlightMax records of a partition that can be leased at the same time; at most 100,000. 0: 10,000
 * @param memberInFlightMax the same for each member. 0: no limit
 * @param order which records can be leased at the same time
 * @param discardDead dead records are deleted instead of being written to the dead-letter topic
 * @param paused no records are leased. Those that are already leased can be settled
 * @param leaseTotalMax how long a member can hold a record in total, with all extensions of the lease. After this time another member gets
 *     the record. At least {@code lease}, at most 30 days. null: 12 hours
 * @param priority whether records with a high priority come first. Not with keyed orders
 * @param subjects the group delivers only records whose subject matches one of these filters, such as {@code orders.*.created}; at most
 *     100. Empty: all records. They cannot be changed later
 */
public record QueueGroupConfig(
        @Nullable Position start,
        @Nullable Duration lease,
        int failuresMax,
        @Nullable Duration retryDelay,
        @Nullable Duration retryDelayMax,
        int inFlightMax,
        int memberInFlightMax,
        QueueOrder order,
        boolean discardDead,
        boolean paused,
        QueuePriority priority,
        @Nullable Duration leaseTotalMax,
        List<String> subjects) {

    public QueueGroupConfig {
        subjects = List.copyOf(subjects);
    }

    /** For all records of the topic. */
    public QueueGroupConfig(
            @Nullable Position start,
            @Nullable Duration lease,
            int failuresMax,
            @Nullable Duration retryDelay,
            @Nullable Duration retryDelayMax,
            int inFlightMax,
            int memberInFlightMax,
            QueueOrder order,
            boolean discardDead,
            boolean paused,
            QueuePriority priority,
            @Nullable Duration leaseTotalMax) {
        this(
                start,
                lease,
                failuresMax,
                retryDelay,
                retryDelayMax,
                inFlightMax,
                memberInFlightMax,
                order,
                discardDead,
                paused,
                priority,
                leaseTotalMax,
                List.of());
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.start = start;
        builder.lease = lease;
        builder.failuresMax = failuresMax;
        builder.retryDelay = retryDelay;
        builder.retryDelayMax = retryDelayMax;
        builder.inFlightMax = inFlightMax;
        builder.memberInFlightMax = memberInFlightMax;
        builder.order = order;
        builder.discardDead = discardDead;
        builder.paused = paused;
        builder.priority = priority;
        builder.leaseTotalMax = leaseTotalMax;
        builder.subjects = subjects;
        return builder;
    }

    /** Each method sets the component of its name; see {@link QueueGroupConfig}. Not thread-safe. */
    public static final class Builder {
        private @Nullable Position start;
        private @Nullable Duration lease;
        private int failuresMax;
        private @Nullable Duration retryDelay;
        private @Nullable Duration retryDelayMax;
        private int inFlightMax;
        private int memberInFlightMax;
        private QueueOrder order = QueueOrder.UNORDERED;
        private boolean discardDead;
        private boolean paused;
        private QueuePriority priority = QueuePriority.IGNORED;
        private @Nullable Duration leaseTotalMax;
        private List<String> subjects = List.of();

        private Builder() {}

        public Builder start(@Nullable Position start) {
            this.start = start;
            return this;
        }

        public Builder lease(@Nullable Duration lease) {
            this.lease = lease;
            return this;
        }

        public Builder leaseTotalMax(@Nullable Duration leaseTotalMax) {
            this.leaseTotalMax = leaseTotalMax;
            return this;
        }

        public Builder failuresMax(int failuresMax) {
            this.failuresMax = failuresMax;
            return this;
        }

        public Builder retryDelay(@Nullable Duration retryDelay) {
            this.retryDelay = retryDelay;
            return this;
        }

        public Builder retryDelayMax(@Nullable Duration retryDelayMax) {
            this.retryDelayMax = retryDelayMax;
            return this;
        }

        public Builder inFlightMax(int inFlightMax) {
            this.inFlightMax = inFlightMax;
            return this;
        }

        public Builder memberInFlightMax(int memberInFlightMax) {
            this.memberInFlightMax = memberInFlightMax;
            return this;
        }

        public Builder order(QueueOrder order) {
            this.order = order;
            return this;
        }

        public Builder discardDead(boolean discardDead) {
            this.discardDead = discardDead;
            return this;
        }

        public Builder paused(boolean paused) {
            this.paused = paused;
            return this;
        }

        public Builder priority(QueuePriority priority) {
            this.priority = priority;
            return this;
        }

        public Builder subjects(List<String> subjects) {
            this.subjects = subjects;
            return this;
        }

        public Builder subjects(String... subjects) {
            return subjects(List.of(subjects));
        }

        public QueueGroupConfig build() {
            return new QueueGroupConfig(
                    start,
                    lease,
                    failuresMax,
                    retryDelay,
                    retryDelayMax,
                    inFlightMax,
                    memberInFlightMax,
                    order,
                    discardDead,
                    paused,
                    priority,
                    leaseTotalMax,
                    subjects);
        }
    }
}
