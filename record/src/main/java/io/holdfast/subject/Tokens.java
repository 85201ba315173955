package io.holdfast.subject;

import java.util.List;
import java.util.Locale;

/** The syntax that subjects and filters share: tokens with dots between them. */
final class Tokens {
    static final String ONE = "*";
    static final String REST = ">";

    private Tokens() {}

    /**
     * @param kind what the text should be, for the message
     * @throws InvalidSubjectException if the text is not a list of tokens within the limits
     */
    static List<String> split(String text, String kind) {
        checkCharacters(text, kind);
        String[] tokens = text.split("\\.", -1);
        if (tokens.length > Subject.TOKENS_MAX) {
            throw new InvalidSubjectException(
                    "use at most " + Subject.TOKENS_MAX + " tokens: the " + kind + " has " + tokens.length);
        }
        for (String token : tokens) {
            if (token.isEmpty()) {
                throw new InvalidSubjectException("write a " + kind
                        + " as tokens with one dot between them, such as orders.eu: '" + text + "' has an empty token");
            }
        }
        return List.of(tokens);
    }

    private static void checkCharacters(String text, String kind) {
        int bytes = 0;
        for (int at = 0; at < text.length(); ) {
            int c = text.codePointAt(at);
            if (c == ' ' || Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
                throw new InvalidSubjectException(String.format(
                        Locale.ROOT, "use no spaces or control characters in a %s: it has U+%04X", kind, c));
            }
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            if (bytes > Subject.BYTES_MAX) {
                throw new InvalidSubjectException(
                        "use a shorter " + kind + ": it may have " + Subject.BYTES_MAX + " bytes");
            }
            at += Character.charCount(c);
        }
    }

    static boolean isWildcard(String token) {
        return token.equals(ONE) || token.equals(REST);
    }
}
