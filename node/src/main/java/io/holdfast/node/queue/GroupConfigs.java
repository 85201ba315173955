package io.holdfast.node.queue;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.HeaderFilter;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.node.admin.StreamSettings;
import io.holdfast.node.admin.TopicSettings;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamConsumerConfig;
import java.util.regex.Pattern;

/** Validates the names and settings of queue groups, and fills in defaults. */
public final class GroupConfigs {
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1,100}");

    static final long LEASE_MS_MIN = 100;
    static final long LEASE_MS_MAX = 12 * 3_600_000L;
    private static final long LEASE_TOTAL_MS_MAX = 30 * 24 * 3_600_000L;
    private static final long RETRY_DELAY_MS_MAX = 30 * 24 * 3_600_000L;
    /** With the default delays, a record is retried for 8 minutes. */
    private static final int FAILURES_MAX_DEFAULT = 10;

    private static final int FAILURES_MAX_MAX = 1000;
    private static final int EXPIRY_DELAYS_MAX = 1_000;
    private static final int IN_FLIGHT_MAX_DEFAULT = 10_000;
    public static final int IN_FLIGHT_MAX_MAX = 100_000;

    private GroupConfigs() {}

    static String deadLetterTopic(String topic, String group) {
        return DeadLetterTopics.name(topic, group);
    }

    /** @throws Refusal if a queue group of this topic cannot have the name */
    public static void checkName(String topic, String name) {
        if (!NAME.matcher(name).matches()) {
            throw Refusal.invalid(
                    "use a group name with 1 to 100 of the characters a-z A-Z 0-9 . _ - : '" + name + "' is invalid");
        }
        if (deadLetterTopic(topic, name).length() > TopicNames.CHARACTERS_MAX) {
            throw Refusal.invalid(
                    "use a topic with a shorter name: the dead-letter topic " + deadLetterTopic(topic, name)
                            + " would have more than " + TopicNames.CHARACTERS_MAX + " characters");
        }
    }

    /** Validates a configuration and fills in the defaults. */
    public static QueueConfig complete(QueueConfig config) {
        QueueConfig.Builder full = config.toBuilder();
        if (!config.hasStart()) {
            full.setStart(Start.newBuilder().setEarliest(true));
        }
        full.setLease(duration("lease", config.hasLease(), config.getLease(), 30_000, LEASE_MS_MIN, LEASE_MS_MAX));
        full.setLeaseTotalMax(duration(
                "lease_total_max",
                config.hasLeaseTotalMax(),
                config.getLeaseTotalMax(),
                QueuePolicy.LEASE_TOTAL_MAX_MS_DEFAULT,
                Durations.toMillis(full.getLease()),
                LEASE_TOTAL_MS_MAX));
        completeRetryDelays(config, full);
        full.setFailuresMax(number(
                "failures_max",
                config.getFailuresMax(),
                FAILURES_MAX_DEFAULT,
                config.hasStreamConsumer() ? Integer.MAX_VALUE : failuresMaxMax(config.getPriority())));
        full.setInFlightMax(number("in_flight_max", config.getInFlightMax(), IN_FLIGHT_MAX_DEFAULT, IN_FLIGHT_MAX_MAX));
        full.setMemberInFlightMax(number("member_in_flight_max", config.getMemberInFlightMax(), 0, IN_FLIGHT_MAX_MAX));
        if (config.getOrder() == QueueOrder.UNRECOGNIZED) {
            throw Refusal.invalid("choose an order that this version knows");
        }
        if (config.getOrder() == QueueOrder.QUEUE_ORDER_UNSPECIFIED) {
            full.setOrder(QueueOrder.QUEUE_ORDER_UNORDERED);
        }
        SubjectNames.filters(config.getSubjectsList());
        HeaderFilter.parse(config.getFilter());
        if (config.hasStreamConsumer()) {
            completeStreamConsumer(full);
        }
        BacklogConfigs.complete(full);
        if (config.hasPush()) {
            full.setPush(PushConfigs.complete(config.getPush()));
        }
        full.setPriority(priority(full.getPriority(), full.getOrder()));
        return full.build();
    }

    /** Such a group always has subjects, so that they can change. */
    private static void completeStreamConsumer(QueueConfig.Builder full) {
        StreamConsumerConfig consumer = full.getStreamConsumer();
        if (!full.getFilter().isEmpty()
                || QueuePolicy.keepsOrder(full.getOrder())
                || full.getPriorityValue() > QueuePriority.QUEUE_PRIORITY_IGNORED_VALUE) {
            throw Refusal.invalid("use another group for a filter, an order or priorities: a stream_consumer has none");
        }
        if (full.getExcludedPartitionsCount() > 0) {
            throw Refusal.invalid("exclude no partition: a stream_consumer has only one");
        }
        number("the number of expiry_delays", consumer.getExpiryDelaysCount(), 0, EXPIRY_DELAYS_MAX);
        consumer.getExpiryDelaysList()
                .forEach(delay -> Bounds.millis("expiry_delays", delay, 0, HeldMessage.DELAY_MS_MAX));
        Bounds.millis("idle_max", consumer.getIdleMax(), 0, 1000 * TopicSettings.SECONDS_MAX);
        StreamSettings.checkJson(consumer.getJetstreamJsonBytes());
        if (full.getSubjectsCount() == 0) {
            full.addSubjects(">");
        }
    }

    /** The delay doubles with each failure up to its maximum, so a maximum below it would silently replace it. */
    private static void completeRetryDelays(QueueConfig config, QueueConfig.Builder full) {
        Duration longest = duration(
                "retry_delay_max",
                config.hasRetryDelayMax(),
                config.getRetryDelayMax(),
                300_000,
                0,
                RETRY_DELAY_MS_MAX);
        long usualMs = config.hasRetryDelayMax() ? Math.min(1000, Durations.toMillis(longest)) : 1000;
        full.setRetryDelay(duration(
                "retry_delay", config.hasRetryDelay(), config.getRetryDelay(), usualMs, 0, RETRY_DELAY_MS_MAX));
        long delayMs = Durations.toMillis(full.getRetryDelay());
        if (config.hasRetryDelayMax() && Durations.toMillis(longest) < delayMs) {
            throw Refusal.invalid("choose a retry_delay_max of at least " + delayMs + " ms, which is the retry_delay");
        }
        full.setRetryDelayMax(Durations.fromMillis(Math.max(delayMs, Durations.toMillis(longest))));
    }

    /** RabbitMQ lets a quorum queue have any delivery limit. */
    public static int failuresMaxMax(QueuePriority priority) {
        return priority == QueuePriority.QUEUE_PRIORITY_QUORUM ? Integer.MAX_VALUE : FAILURES_MAX_MAX;
    }

    private static QueuePriority priority(QueuePriority given, QueueOrder order) {
        return switch (given) {
            case QUEUE_PRIORITY_UNSPECIFIED, QUEUE_PRIORITY_IGNORED -> QueuePriority.QUEUE_PRIORITY_IGNORED;
            case UNRECOGNIZED -> throw Refusal.invalid("choose a priority that this version knows");
            default -> {
                if (QueuePolicy.isKeyed(order) || order == QueueOrder.QUEUE_ORDER_STICKY) {
                    throw Refusal.invalid("choose either priorities or the order of keys: they exclude each other");
                }
                yield given;
            }
        };
    }

    private static int number(String what, int given, int ifZero, int max) {
        if (given < 0 || given > max) {
            throw Refusal.invalid("choose " + what + " up to " + max + ", not " + Integer.toUnsignedString(given));
        }
        return given == 0 ? ifZero : given;
    }

    private static Duration duration(
            String what, boolean isGiven, Duration given, long defaultMs, long minMs, long maxMs) {
        long ms = isGiven ? Bounds.millis(what, given, minMs, maxMs) : defaultMs;
        return Durations.fromMillis(ms);
    }
}
