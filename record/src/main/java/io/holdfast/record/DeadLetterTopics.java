package io.holdfast.record;

import org.jspecify.annotations.Nullable;

/** Names of the topics with the dead letters of queue groups. */
public final class DeadLetterTopics {
    private static final String SUFFIX = ".dlq";

    private DeadLetterTopics() {}

    /**
     * {@code TOPIC.GROUP.dlq}. If the group's name has dots, their number follows. Otherwise group {@code b.c} of topic {@code a} and group
     * {@code c} of topic {@code a.b} would share a topic.
     */
    public static String name(String topic, String group) {
        long dots = group.chars().filter(character -> character == '.').count();
        return topic + "." + group + SUFFIX + (dots == 0 ? "" : Long.toString(dots));
    }

    /** The topic in a {@link #name}; null if the name has another form. */
    public static @Nullable String topicOf(String name) {
        int end = name.lastIndexOf(SUFFIX);
        for (int dot = name.indexOf('.'); dot >= 0 && dot < end; dot = name.indexOf('.', dot + 1)) {
            if (name(name.substring(0, dot), name.substring(dot + 1, end)).equals(name)) {
                return name.substring(0, dot);
            }
        }
        return null;
    }
}
