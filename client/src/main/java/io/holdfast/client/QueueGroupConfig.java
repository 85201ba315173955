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
 * @param unlimitedFailures no record is dead because it has failed too often; {@code failuresMax} is ignored
 * @param ttl time to live of each record, at most 10 years. If the record has its own, the shorter one counts. A leased record does not
 *     expire. With 0, only a member that already waits gets the record. null: no limit
 * @param expireEagerly expired records are dropped on time, and not only when a member asks for records. {@code ttl} and {@code
 *     deadLetterDropped} imply this
 * @param backlogMax most records of a partition that wait for a member or for their retry. Not with subjects. null: no limit
 * @param backlogBytesMax the same limit for the bytes of their values
 * @param overflow what happens at these limits
 * @param deadLetterDropped records that expire or overflow become dead letters
 * @param deadLetterExchange where dead letters go. null: to the dead-letter topic
 * @param priorityMax 1 to 255: strict priorities from 0 to this number, among all records of a partition. A record without a priority has
 *     0. Not with subjects. 0: priorities go from 0 to 9
 * @param filter the group delivers only records whose headers match this expression, such as {@code headers.region = "eu"}; at most 1,024
 *     bytes. It has the restrictions of {@code subjects}. null or empty: all records
 * @param deadLetterTopic an existing topic that gets the dead letters. Not with {@code deadLetterExchange}. null or empty: the group's own
 *     dead-letter topic
 * @param push the HTTP endpoint to which the cluster sends the records. null: members ask for them
 * @param delayAfterLease a record whose lease has expired waits for the retry delay. Otherwise it is delivered again at once
 * @param streamConsumer makes a new group a consumer of JetStream. null: it is none, or in an update: this stays as it is
 * @param ephemeral a new group is deleted when it has no consumers, after at most 30 s. An update cannot change it
 * @param excludedPartitions the group delivers and keeps no records of these. An update with a whole configuration leaves them as they are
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
        List<String> subjects,
        boolean unlimitedFailures,
        @Nullable Duration ttl,
        boolean expireEagerly,
        @Nullable Long backlogMax,
        @Nullable Long backlogBytesMax,
        QueueOverflow overflow,
        boolean deadLetterDropped,
        @Nullable DeadLetterExchange deadLetterExchange,
        int priorityMax,
        @Nullable String filter,
        @Nullable String deadLetterTopic,
        @Nullable PushConfig push,
        boolean delayAfterLease,
        @Nullable StreamConsumerConfig streamConsumer,
        boolean ephemeral,
        List<Integer> excludedPartitions) {

    public QueueGroupConfig {
        subjects = List.copyOf(subjects);
        excludedPartitions = List.copyOf(excludedPartitions);
        filter = "".equals(filter) ? null : filter;
        deadLetterTopic = "".equals(deadLetterTopic) ? null : deadLetterTopic;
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
        builder.unlimitedFailures = unlimitedFailures;
        builder.delayAfterLease = delayAfterLease;
        builder.ttl = ttl;
        builder.expireEagerly = expireEagerly;
        builder.backlogMax = backlogMax;
        builder.backlogBytesMax = backlogBytesMax;
        builder.overflow = overflow;
        builder.deadLetterDropped = deadLetterDropped;
        builder.deadLetterExchange = deadLetterExchange;
        builder.priorityMax = priorityMax;
        builder.filter = filter;
        builder.deadLetterTopic = deadLetterTopic;
        builder.push = push;
        builder.streamConsumer = streamConsumer;
        builder.ephemeral = ephemeral;
        builder.excludedPartitions = excludedPartitions;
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
        private boolean unlimitedFailures;
        private @Nullable Duration ttl;
        private boolean expireEagerly;
        private boolean delayAfterLease;
        private @Nullable Long backlogMax;
        private @Nullable Long backlogBytesMax;
        private QueueOverflow overflow = QueueOverflow.DROP_OLDEST;
        private boolean deadLetterDropped;
        private @Nullable DeadLetterExchange deadLetterExchange;
        private int priorityMax;
        private @Nullable String filter;
        private @Nullable String deadLetterTopic;
        private @Nullable PushConfig push;
        private @Nullable StreamConsumerConfig streamConsumer;
        private boolean ephemeral;
        private List<Integer> excludedPartitions = List.of();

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

        public Builder unlimitedFailures(boolean unlimitedFailures) {
            this.unlimitedFailures = unlimitedFailures;
            return this;
        }

        public Builder ttl(@Nullable Duration ttl) {
            this.ttl = ttl;
            return this;
        }

        public Builder delayAfterLease(boolean delayAfterLease) {
            this.delayAfterLease = delayAfterLease;
            return this;
        }

        public Builder expireEagerly(boolean expireEagerly) {
            this.expireEagerly = expireEagerly;
            return this;
        }

        public Builder backlogMax(@Nullable Long backlogMax) {
            this.backlogMax = backlogMax;
            return this;
        }

        public Builder backlogBytesMax(@Nullable Long backlogBytesMax) {
            this.backlogBytesMax = backlogBytesMax;
            return this;
        }

        public Builder overflow(QueueOverflow overflow) {
            this.overflow = overflow;
            return this;
        }

        public Builder deadLetterDropped(boolean deadLetterDropped) {
            this.deadLetterDropped = deadLetterDropped;
            return this;
        }

        public Builder deadLetterExchange(@Nullable DeadLetterExchange deadLetterExchange) {
            this.deadLetterExchange = deadLetterExchange;
            return this;
        }

        public Builder priorityMax(int priorityMax) {
            this.priorityMax = priorityMax;
            return this;
        }

        public Builder filter(@Nullable String filter) {
            this.filter = filter;
            return this;
        }

        public Builder deadLetterTopic(@Nullable String deadLetterTopic) {
            this.deadLetterTopic = deadLetterTopic;
            return this;
        }

        public Builder push(@Nullable PushConfig push) {
            this.push = push;
            return this;
        }

        public Builder streamConsumer(@Nullable StreamConsumerConfig streamConsumer) {
            this.streamConsumer = streamConsumer;
            return this;
        }

        public Builder ephemeral(boolean ephemeral) {
            this.ephemeral = ephemeral;
            return this;
        }

        public Builder excludedPartitions(List<Integer> excludedPartitions) {
            this.excludedPartitions = excludedPartitions;
            return this;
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
                    subjects,
                    unlimitedFailures,
                    ttl,
                    expireEagerly,
                    backlogMax,
                    backlogBytesMax,
                    overflow,
                    deadLetterDropped,
                    deadLetterExchange,
                    priorityMax,
                    filter,
                    deadLetterTopic,
                    push,
                    delayAfterLease,
                    streamConsumer,
                    ephemeral,
                    excludedPartitions);
        }
    }
}
