package io.holdfast.record;

import java.util.regex.Pattern;

/** What the name of a topic can consist of. */
public final class TopicNames {
    public static final int CHARACTERS_MAX = 249;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]{1," + CHARACTERS_MAX + "}");

    private TopicNames() {}

    /** Checks only the characters and the length. */
    public static boolean isWellFormed(String name) {
        return NAME.matcher(name).matches();
    }
}
