package io.holdfast.node.queue.letters;

import io.holdfast.consensus.metadata.DeadLetterTargets;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.DeadLetterTopics;

/**
 * The topic with the dead letters of a queue group. They are in its first partition. Immutable.
 *
 * @param source the topic of the group
 * @param isChosen whether a setting of the group names the topic. It can then have other records too
 */
public record LetterTopic(String name, String source, String group, boolean isChosen) {
    /** The topic that gets the group's letters now. Neither has to exist. */
    public static LetterTopic of(MetadataImage image, String source, String group) {
        GroupRow row = image.groups().get(source, group);
        TopicRow chosen = row == null ? null : DeadLetterTargets.chosen(image, row);
        return chosen == null ? own(source, group) : new LetterTopic(chosen.getName(), source, group, true);
    }

    static LetterTopic own(String source, String group) {
        return new LetterTopic(DeadLetterTopics.name(source, group), source, group, false);
    }

    /** A topic that a user has created is not a group's own, whatever its name. */
    boolean isIn(TopicRow topic) {
        return isChosen || topic.getDeadLettersOf() != 0;
    }

    /** Whether a record of the topic is a letter of the group. */
    boolean has(StoredDeadLetter letter) {
        return !isChosen || letter.isOf(source, group);
    }
}
