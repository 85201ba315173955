package io.holdfast.record;

/** The text with which a consumer says why it gives a record up. */
public final class DeadLetterReasons {
    private static final int CHARACTERS_MAX = 200;

    private DeadLetterReasons() {}

    /** The part that a dead letter keeps. */
    public static String shortened(String reason) {
        return Truncation.cut(reason, CHARACTERS_MAX);
    }
}
