package io.holdfast.node.config;

import com.google.common.base.CharMatcher;
import io.holdfast.record.Truncation;

/** Methods that the parsers of user input share. */
final class ValueParsing {
    /** No valid value is longer. The limit keeps the work for a value small. */
    private static final int CHARACTERS_MAX = 100;

    private ValueParsing() {}

    /** Without spaces around it, and with one plain space for each run of spaces. Pasted text often has no-break spaces. */
    static String clean(String text) {
        String clean = CharMatcher.whitespace().trimAndCollapseFrom(text, ' ');
        if (clean.length() > CHARACTERS_MAX) {
            throw wrong(clean, "has more than " + CHARACTERS_MAX + " characters");
        }
        return clean;
    }

    /** @param cause continues a sentence that starts with the text */
    static IllegalArgumentException wrong(String text, String cause) {
        String shown = CharMatcher.javaIsoControl().replaceFrom(Truncation.abbreviate(text, CHARACTERS_MAX), ' ');
        return new IllegalArgumentException("'" + shown + "' " + cause);
    }
}
