package io.holdfast.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import org.jspecify.annotations.Nullable;

/** Names of the topics with the dead letters of queue groups. */
public final class DeadLetterTopics {
    private static final String SUFFIX = ".dlq";

    private static final int DIGEST_CHARACTERS = 8;

    private DeadLetterTopics() {}

    /**
     * {@code TOPIC.GROUP.dlq}. If the group's name has dots, their number follows. Otherwise group {@code b.c} of topic {@code a} and group
     * {@code c} of topic {@code a.b} would share a topic. If that is too long for a topic, a digest replaces the group's name.
     */
    public static String name(String topic, String group) {
        return hasDigest(topic, group) ? whole(topic, digest(group)) : whole(topic, group);
    }

    private static boolean hasDigest(String topic, String group) {
        return whole(topic, group).length() > TopicNames.CHARACTERS_MAX;
    }

    private static String digest(String group) {
        return BaseEncoding.base64Url()
                .encode(Hashing.sha256().hashString(group, UTF_8).asBytes())
                .substring(0, DIGEST_CHARACTERS);
    }

    private static String whole(String topic, String group) {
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
