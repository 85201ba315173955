package io.holdfast.record;

/** The text with which a consumer says why it gives a record up. */
public final class DeadLetterReasons {
    private static final int CHARACTERS_MAX = 200;

    private DeadLetterReasons() {}

    /** The part that a dead letter keeps. It does not end within a character. */
    public static String shortened(String reason) {
        if (reason.length() <= CHARACTERS_MAX) {
            return reason;
        }
        return reason.substring(0, CHARACTERS_MAX - (Character.isLowSurrogate(reason.charAt(CHARACTERS_MAX)) ? 1 : 0));
    }
}
