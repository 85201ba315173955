package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.ProjectNames;
import io.holdfast.v1.QueueConfig;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules for the topic that a queue group has chosen for its dead letters. Any thread. */
public final class DeadLetterTargets {
    private DeadLetterTargets() {}

    /** The chosen topic; null if the group has none, or if it cannot take letters now. Dead records then go to the group's own topic. */
    public static @Nullable TopicRow chosen(MetadataImage image, GroupRow group) {
        String named = group.getConfig().getDeadLetterTopic();
        String name = group.hasEntry() ? Projects.successor(image, named) : named;
        TopicRow topic = image.topic(name);
        if (topic == null || obstacle(topic) != null) {
            return null;
        }
        // No command has checked the way through a successor.
        return !name.equals(named) && returnsTo(image, group.getTopic(), group.getName(), group.getConfig(), true)
                ? null
                : topic;
    }

    /** Whether a subscription must keep its failed records: the chosen topic cannot take them, and Pub/Sub's clients know no other. */
    public static boolean isAwaited(MetadataImage image, GroupRow group) {
        return group.hasEntry() && group.getConfig().hasDeadLetterTopic() && chosen(image, group) == null;
    }

    /** Whether the settings of the group name an exchange or a topic for its dead letters. */
    public static boolean isNamed(GroupRow group) {
        return group.getConfig().hasDeadLetterExchange() || group.getConfig().hasDeadLetterTopic();
    }

    /** Whether a topic is the own dead-letter topic of a group, or a chosen one. A cheap lookup. */
    public static boolean takesLetters(MetadataImage image, TopicRow topic) {
        return topic.getDeadLettersOf() != 0
                || image.groups().sendLettersTo(topic.getName())
                || (topic.hasEntry() && image.groups().sendLettersTo(ProjectNames.firstTopic(topic.getName())));
    }

    private static @Nullable String obstacle(TopicRow topic) {
        if (!TopicRole.permits(topic, TopicUse.ROUTE)) {
            return "is a system topic";
        }
        if (topic.getEntry().getDeleted()) {
            return "was deleted, and stays only for its queue groups";
        }
        if (topic.getDeadLettersOf() != 0) {
            return "belongs to one queue group, whose purge would delete all letters";
        }
        if (topic.getConfig().hasStream()) {
            return "is a stream, whose rules could refuse letters";
        }
        return topic.getConfig().getSubjectsCount() > 0 ? "lists subjects, but dead letters keep their own" : null;
    }

    /** Refuses a group that is new, or has another dead-letter topic than before, if its letters cannot go there. */
    static boolean refuses(
            MetadataImage image, String topic, String group, QueueConfig config, CommandContext context) {
        if (config.hasDeadLetterTopic() && refusesTarget(image, config.getDeadLetterTopic(), context)) {
            return true;
        }
        if (returnsTo(image, topic, group, config, false)) {
            context.refuse("change the dead_letter_topic of a group: the dead letters of group '" + group
                    + "' would return to topic '" + topic + "', and could circle without end");
            return true;
        }
        return false;
    }

    private static boolean refusesTarget(MetadataImage image, String name, CommandContext context) {
        TopicRow target = image.topic(name);
        if (target == null) {
            context.refuse(MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND);
            context.reply().setMessage("create topic '" + name + "' for the dead letters first: it does not exist");
            return true;
        }
        String obstacle = obstacle(target);
        if (obstacle != null) {
            context.refuse("choose another dead_letter_topic: '" + name + "' " + obstacle);
        }
        return obstacle != null;
    }

    /** Follows names, so that a topic that is created again cannot close a cycle. */
    private static boolean returnsTo(
            MetadataImage image, String topic, String group, QueueConfig config, boolean withSuccessors) {
        Set<String> seen = new HashSet<>();
        Deque<String> open = new ArrayDeque<>();
        addTargets(topic, group, config, open);
        for (String next = open.poll(); next != null; next = open.poll()) {
            if (next.equals(topic)) {
                return true;
            }
            if (seen.add(next)) {
                if (withSuccessors) {
                    open.add(Projects.successor(image, next));
                }
                for (GroupRow other : image.groups().of(next)) {
                    addTargets(next, other.getName(), other.getConfig(), open);
                }
            }
        }
        return false;
    }

    private static void addTargets(String topic, String group, QueueConfig config, Deque<String> targets) {
        targets.add(DeadLetterTopics.name(topic, group));
        if (config.hasDeadLetterTopic()) {
            targets.add(config.getDeadLetterTopic());
        }
    }
}
