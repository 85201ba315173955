package io.holdfast.record;

/** Limits the length of a text, in chars. A cut never splits a surrogate pair, because half of one cannot be encoded. */
public final class Truncation {
    private static final String ELLIPSIS = "...";

    private Truncation() {}

    /** The text, or its start. */
    public static String cut(String text, int charactersMax) {
        if (text.length() <= charactersMax) {
            return text;
        }
        boolean splitsPair = charactersMax > 0 && Character.isHighSurrogate(text.charAt(charactersMax - 1));
        return text.substring(0, splitsPair ? charactersMax - 1 : charactersMax);
    }

    /** The text, or its start and three dots. The dots count towards the limit. */
    public static String abbreviate(String text, int charactersMax) {
        return text.length() <= charactersMax ? text : cut(text, charactersMax - ELLIPSIS.length()) + ELLIPSIS;
    }
}
