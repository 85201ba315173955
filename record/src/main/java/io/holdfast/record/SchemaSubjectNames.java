package io.holdfast.record;

import java.util.List;
import java.util.regex.Pattern;

/** Which subjects of the registry belong to which topic. */
public final class SchemaSubjectNames {
    private static final String OWNED = "pulsar:";
    private static final Pattern SUFFIX = Pattern.compile("-(key|value)\\z");

    private SchemaSubjectNames() {}

    /** The subject that is a part of its topic. Records name its versions by number, and it is deleted with the topic. */
    public static String owned(String topic) {
        return OWNED + topic;
    }

    public static boolean isOwned(String subject) {
        return subject.startsWith(OWNED);
    }

    public static List<String> of(String topic) {
        return List.of(topic + "-key", topic + "-value", owned(topic));
    }

    public static String topic(String subject) {
        return isOwned(subject)
                ? subject.substring(OWNED.length())
                : SUFFIX.matcher(subject).replaceFirst("");
    }
}
