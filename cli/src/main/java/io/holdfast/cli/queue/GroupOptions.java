package io.holdfast.cli.queue;

import io.holdfast.cli.Positions;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.QueuePriority;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Settings of a queue group. Settings that are not given stay as they are. */
final class GroupOptions {
    enum Order {
        unordered,
        keyed,
        keyed_skip_failed,
        keyed_park_failed,
        exclusive,
        sticky
    }

    enum Priority {
        ignored,
        strict,
        weighted,
        quorum
    }

    @Option(
            names = "--from",
            converter = Positions.class,
            paramLabel = "POSITION",
            description = "Where a new group starts: " + Positions.FORMS + ". Default: earliest.")
    @Nullable
    Position from;

    @Option(
            names = "--subjects",
            paramLabel = "FILTER",
            split = ",",
            description = "Deliver only records whose subject matches one of these filters, such as 'orders.*.created'."
                    + " They cannot be changed later. Default: all records.")
    @Nullable
    List<String> subjects;

    @Option(
            names = "--filter",
            paramLabel = "EXPRESSION",
            description = "Deliver only records whose headers match, such as 'headers.region = \"eu\" AND NOT"
                    + " headers:test', or in SQL 'sql: price > 10'. It cannot be changed later. Default: all records.")
    @Nullable
    String filter;

    @Option(
            names = "--lease",
            converter = TimeSpans.class,
            paramLabel = "TIME",
            description = "How long a member can hold a record before it must settle it or extend the lease."
                    + " Default: 30s.")
    @Nullable
    Duration lease;

    @Option(
            names = "--lease-total-max",
            converter = TimeSpans.class,
            paramLabel = "TIME",
            description =
                    "How long a member can hold a record in total, with all extensions of the lease. Default: 12h.")
    @Nullable
    Duration leaseTotalMax;

    @Option(
            names = "--failures-max",
            description = "A record that has failed this many times goes to the dead-letter topic. Default: 10.")
    @Nullable
    Integer failuresMax;

    @Option(
            names = "--unlimited-failures",
            description = "Retry a record however often it fails. Ignore --failures-max.")
    @Nullable
    Boolean unlimitedFailures;

    @Option(
            names = "--delay-after-lease",
            description = "Let a record whose lease has expired wait for the retry delay too.")
    @Nullable
    Boolean delayAfterLease;

    @Option(
            names = "--retry-delay",
            converter = TimeSpans.class,
            paramLabel = "TIME",
            description = "Delay before the first retry. It doubles with each failure. Default: 1s.")
    @Nullable
    Duration retryDelay;

    @Option(
            names = "--retry-delay-max",
            converter = TimeSpans.class,
            paramLabel = "TIME",
            description = "Upper limit of the retry delay. Default: 5m.")
    @Nullable
    Duration retryDelayMax;

    @Option(
            names = "--in-flight-max",
            description = "Maximum number of records that are leased at the same time, per partition. Default: 10000.")
    @Nullable
    Integer inFlightMax;

    @Option(
            names = "--member-in-flight-max",
            description = {
                "Maximum number of records that are leased at the same time, per member and partition.",
                "Default: no limit of its own."
            })
    @Nullable
    Integer memberInFlightMax;

    @Option(
            names = "--order",
            description = {
                "unordered: records are delivered in any order.",
                "keyed: the records of a key are delivered one at a time and in order. A retry delays the later ones.",
                "keyed_skip_failed: as keyed, but later records of the key do not wait for a retry.",
                "keyed_park_failed: as keyed, but a record that reaches --failures-max blocks its key until holdfast"
                        + " queue decide.",
                "exclusive: one member at a time gets the records of a partition.",
                "sticky: each member gets all records of some keys, in order and many at a time.",
                "Default: unordered."
            })
    @Nullable
    Order order;

    @Option(
            names = "--priority",
            description = {
                "strict: records with the highest priority come first.",
                "weighted: of each priority, twice as many records are delivered as of the next lower one.",
                "quorum: after two records with a priority above 4, wherever they are, the oldest record follows.",
                "ignored: the priority does not matter.",
                "If weighted or filtered, the group compares the first 20,000 deliverable records of a partition. Not for keyed orders. Default: ignored."
            })
    @Nullable
    Priority priority;

    @Option(
            names = "--discard-dead",
            description = "Delete records that reach --failures-max, instead of writing them to the topic"
                    + " TOPIC.GROUP.dlq.")
    @Nullable
    Boolean discardDead;

    @Mixin
    BacklogOptions backlog = new BacklogOptions();

    @Mixin
    PushOptions push = new PushOptions();

    QueueGroupConfig.Builder applyTo(QueueGroupConfig.Builder config) {
        QueueGroupConfig before = config.build();
        if (from != null) {
            config.start(from);
        }
        if (subjects != null) {
            config.subjects(subjects);
        }
        if (filter != null) {
            config.filter(filter);
        }
        if (lease != null) {
            config.lease(lease);
        }
        if (leaseTotalMax != null) {
            config.leaseTotalMax(leaseTotalMax);
        }
        if (failuresMax != null) {
            config.failuresMax(failuresMax);
        }
        if (retryDelay != null) {
            config.retryDelay(retryDelay);
        }
        if (retryDelayMax != null) {
            config.retryDelayMax(retryDelayMax);
        }
        if (inFlightMax != null) {
            config.inFlightMax(inFlightMax);
        }
        if (memberInFlightMax != null) {
            config.memberInFlightMax(memberInFlightMax);
        }
        if (order != null) {
            config.order(QueueOrder.valueOf(order.name().toUpperCase(Locale.ROOT)));
        }
        if (priority != null) {
            config.priority(QueuePriority.valueOf(priority.name().toUpperCase(Locale.ROOT)));
        }
        if (discardDead != null) {
            config.discardDead(discardDead);
        }
        if (delayAfterLease != null) {
            config.delayAfterLease(delayAfterLease);
        }
        if (unlimitedFailures != null) {
            config.unlimitedFailures(unlimitedFailures);
        }
        backlog.applyTo(before, config);
        return config.push(push.applyTo(before.push()));
    }
}
