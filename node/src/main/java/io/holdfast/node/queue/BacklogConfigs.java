package io.holdfast.node.queue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.request.Bounds;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOverflow;
import io.holdfast.v1.QueuePriority;

/**
 * Validates the settings of a queue group that concern its backlog: time to live, length limits, highest priority, and the target of
 * dropped records. Unset ones stay unset, so that a group without them needs no feature level.
 */
final class BacklogConfigs {
    private static final int PRIORITY_MAX_MAX = 255;
    private static final int NAME_BYTES_MAX = 255;

    private BacklogConfigs() {}

    static void complete(QueueConfig.Builder config) {
        if (config.hasTtl()) {
            config.setTtl(Durations.fromMillis(Bounds.millis("ttl", config.getTtl(), 0, QueueSettings.MILLIS_MAX)));
        }
        checkLimits(config);
        completePriority(config);
        if (config.getDiscardDead() && (config.getDeadLetterDropped() || config.hasDeadLetterExchange())) {
            throw Refusal.invalid(
                    "remove discard_dead, or dead_letter_dropped and dead_letter_exchange: they exclude each other");
        }
        checkTopic(config);
        DeadLetterExchange target = config.getDeadLetterExchange();
        checkName("namespace", target.getNamespaceBytes());
        checkName("exchange", target.getExchangeBytes());
        checkName("routing_key", target.getRoutingKeyBytes());
        checkName("queue", target.getQueueBytes());
    }

    private static void checkTopic(QueueConfig.Builder config) {
        if (config.getDeadLetterTopic().isEmpty()) {
            config.clearDeadLetterTopic();
        } else if (config.getDiscardDead()) {
            throw Refusal.invalid("remove discard_dead or dead_letter_topic: they exclude each other");
        } else if (config.getDeadLetterTopic().length() > TopicNames.CHARACTERS_MAX) {
            throw Refusal.invalid("shorten dead_letter_topic to at most " + TopicNames.CHARACTERS_MAX + " characters");
        }
    }

    private static boolean isSelective(QueueConfig.Builder config) {
        return GroupFilter.of(config.build()).isSelective();
    }

    private static String selection(QueueConfig.Builder config) {
        return config.getSubjectsCount() > 0 ? "subjects" : "a filter";
    }

    private static void checkLimits(QueueConfig.Builder config) {
        if (config.getBacklogMax() < 0 || config.getBacklogBytesMax() < 0) {
            throw Refusal.invalid("choose backlog_max and backlog_bytes_max up to " + Long.MAX_VALUE);
        }
        if (config.getOverflow() == QueueOverflow.UNRECOGNIZED) {
            throw Refusal.invalid("choose an overflow that this version knows");
        }
        if (config.getOverflow() == QueueOverflow.QUEUE_OVERFLOW_DROP_OLDEST) {
            config.clearOverflow();
        }
        if ((config.hasBacklogMax() || config.hasBacklogBytesMax()) && isSelective(config)) {
            throw Refusal.invalid(
                    "choose either " + selection(config) + " or a limit for the backlog: they exclude each other");
        }
    }

    private static void completePriority(QueueConfig.Builder config) {
        int max = config.getPriorityMax();
        if (config.getPriority() == QueuePriority.QUEUE_PRIORITY_QUORUM && (max != 0 || isSelective(config))) {
            throw Refusal.invalid("choose either quorum priorities or "
                    + (max == 0 ? selection(config) : "priority_max") + ": they exclude each other");
        }
        if (max == 0) {
            return;
        }
        if (max < 0 || max > PRIORITY_MAX_MAX) {
            throw Refusal.invalid(
                    "choose priority_max up to " + PRIORITY_MAX_MAX + ", not " + Integer.toUnsignedString(max));
        }
        if (isSelective(config)) {
            throw Refusal.invalid("choose either " + selection(config) + " or priority_max: they exclude each other");
        }
        if (config.getPriority() == QueuePriority.QUEUE_PRIORITY_WEIGHTED) {
            throw Refusal.invalid("choose either weighted priorities or priority_max: they exclude each other");
        }
        config.setPriority(QueuePriority.QUEUE_PRIORITY_STRICT);
    }

    private static void checkName(String field, ByteString name) {
        if (name.size() > NAME_BYTES_MAX) {
            throw Refusal.invalid("shorten dead_letter_exchange." + field + " to at most " + NAME_BYTES_MAX + " bytes");
        }
    }
}
