package io.holdfast.cli.queue;

import io.holdfast.cli.OptionalLimits;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.DeadLetterExchange;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueOverflow;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of a queue group that concern its backlog and its dropped records. Settings that are not given stay as they are. */
final class BacklogOptions {
    enum Overflow {
        drop_oldest,
        refuse_new
    }

    @Option(
            names = "--ttl",
            converter = OptionalLimits.Millis.class,
            paramLabel = "TIME",
            description = "Drop a record that is this old and not leased. With 0s, only a member that already waits"
                    + " gets it. Default: none.")
    @Nullable
    Long ttlMs;

    @Option(
            names = "--expire-eagerly",
            description = "Drop records when their own time to live ends, and not only when a member asks for records."
                    + " --ttl and --dead-letter-dropped imply this.")
    @Nullable
    Boolean expireEagerly;

    @Option(
            names = "--backlog-max",
            converter = OptionalLimits.Count.class,
            paramLabel = "N",
            description = "Maximum number of records that wait for a member or for their retry, per partition."
                    + " Default: none.")
    @Nullable
    Long backlogMax;

    @Option(
            names = "--backlog-bytes-max",
            converter = OptionalLimits.Bytes.class,
            paramLabel = "SIZE",
            description = "The same limit for the bytes of their values, such as 1GiB. Default: none.")
    @Nullable
    Long backlogBytesMax;

    @Option(
            names = "--overflow",
            description = {
                "drop_oldest: a full backlog drops its oldest records.",
                "refuse_new: the partition refuses new records, also for other groups and readers.",
                "Default: drop_oldest."
            })
    @Nullable
    Overflow overflow;

    @Option(names = "--dead-letter-dropped", description = "Make dead letters of records that expire or overflow.")
    @Nullable
    Boolean deadLetterDropped;

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            description = "Send dead letters to this existing topic, instead of the topic TOPIC.GROUP.dlq.")
    @Nullable
    String topic;

    @Option(names = "--no-dead-letter-topic", description = "Send dead letters to the topic TOPIC.GROUP.dlq again.")
    boolean noTopic;

    @Option(
            names = "--dead-letter-exchange",
            paramLabel = "EXCHANGE",
            description = "Send dead letters to this exchange, instead of the topic TOPIC.GROUP.dlq. '' is the default"
                    + " exchange.")
    @Nullable
    String exchange;

    @Option(
            names = "--dead-letter-namespace",
            paramLabel = "NAMESPACE",
            description = "The namespace of that exchange. Default: /.")
    @Nullable
    String namespace;

    @Option(
            names = "--dead-letter-routing-key",
            paramLabel = "KEY",
            description = "The routing key of dead letters. Default: each message keeps its own.")
    @Nullable
    String routingKey;

    @Option(names = "--no-dead-letter-exchange", description = "Send dead letters to the topic TOPIC.GROUP.dlq again.")
    boolean noExchange;

    @Option(
            names = "--priority-max",
            paramLabel = "N",
            description = "Strict priorities from 0 to N, at most 255, among all records of a partition. A record"
                    + " without a priority has 0. Default: 0, which leaves it to --priority.")
    @Nullable
    Integer priorityMax;

    void applyTo(QueueGroupConfig before, QueueGroupConfig.Builder config) {
        if (ttlMs != null) {
            config.ttl(OptionalLimits.duration(ttlMs));
        }
        if (expireEagerly != null) {
            config.expireEagerly(expireEagerly);
        }
        if (backlogMax != null) {
            config.backlogMax(OptionalLimits.number(backlogMax));
        }
        if (backlogBytesMax != null) {
            config.backlogBytesMax(OptionalLimits.number(backlogBytesMax));
        }
        if (overflow != null) {
            config.overflow(QueueOverflow.valueOf(overflow.name().toUpperCase(Locale.ROOT)));
        }
        if (deadLetterDropped != null) {
            config.deadLetterDropped(deadLetterDropped);
        }
        if (priorityMax != null) {
            config.priorityMax(priorityMax);
        }
        if (topic != null || noTopic || exchange != null) {
            config.deadLetterTopic(topic);
        }
        config.deadLetterExchange(target(noExchange || topic != null ? null : before.deadLetterExchange()));
    }

    private @Nullable DeadLetterExchange target(@Nullable DeadLetterExchange before) {
        if (before == null && exchange == null) {
            if (namespace != null || routingKey != null) {
                throw new IllegalArgumentException("give --dead-letter-exchange too: the group has none");
            }
            return null;
        }
        DeadLetterExchange.Builder target = before == null ? DeadLetterExchange.builder() : before.toBuilder();
        if (exchange != null) {
            target.exchange(exchange);
        }
        if (namespace != null) {
            target.namespace(namespace);
        }
        if (routingKey != null) {
            target.routingKey(routingKey);
        }
        return target.build();
    }

    /** These settings in words; empty if the group has none of them. */
    static String text(QueueGroupConfig config) {
        StringBuilder text = new StringBuilder();
        if (config.priorityMax() > 0) {
            text.append(", priorities 0 to ").append(config.priorityMax());
        }
        if (config.ttl() != null) {
            text.append(", time to live ").append(TimeSpans.text(config.ttl()));
        } else if (config.expireEagerly()) {
            text.append(", records expire on time");
        }
        if (config.backlogMax() != null) {
            text.append(", backlog of at most ").append(config.backlogMax()).append(" records");
        }
        if (config.backlogBytesMax() != null) {
            text.append(", backlog of at most ")
                    .append(config.backlogBytesMax())
                    .append(" bytes");
        }
        if (config.backlogMax() != null || config.backlogBytesMax() != null) {
            text.append(
                    config.overflow() == QueueOverflow.REFUSE_NEW
                            ? ", then refuses new ones"
                            : ", then drops the oldest");
        }
        if (config.deadLetterDropped()) {
            text.append(", dropped records become dead letters");
        }
        if (config.deadLetterTopic() != null) {
            text.append(", dead letters to topic ").append(config.deadLetterTopic());
        }
        DeadLetterExchange target = config.deadLetterExchange();
        if (target != null) {
            text.append(", dead letters to exchange '")
                    .append(target.exchange())
                    .append("'");
            text.append(target.namespace().isEmpty() ? "" : " of " + target.namespace());
            text.append(target.routingKey() == null ? "" : " with key '" + target.routingKey() + "'");
        }
        return text.toString();
    }
}
