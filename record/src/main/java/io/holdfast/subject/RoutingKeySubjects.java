package io.holdfast.subject;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Subjects as the routing keys of AMQP. A key can have words that are no tokens: empty ones, wildcards, and those with spaces or control
 * characters. Its subject has them encoded as {@link SubjectPaths} does, so the key {@code .a b} and the path {@code /a b} meet.
 */
public final class RoutingKeySubjects {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern NOT_IN_TOKENS = Pattern.compile("[\\x01-\\x20\\x7F-\\x9F]");
    private static final Pattern CODES = Pattern.compile("%(0[1-9A-F]|[189][0-9A-F]|20|7F|(?<=^%)(?:2A|3E)$)");
    private static final String EMPTY = "%00";

    private RoutingKeySubjects() {}

    /** A key that is a subject stays as it is. Null if the key is empty, or exceeds the limits of subjects. */
    public static @Nullable Subject subject(String key) {
        Subject same = RecordSubjects.ofTopic(key);
        return same != null || key.isEmpty()
                ? same
                : RecordSubjects.ofTopic(Arrays.stream(key.split("\\.", -1))
                        .map(RoutingKeySubjects::token)
                        .collect(Collectors.joining(".")));
    }

    /** The token for one word of a key. */
    public static String token(String word) {
        return word.isEmpty() || Tokens.isWildcard(word)
                ? SubjectPaths.token(word, false)
                : NOT_IN_TOKENS
                        .matcher(word)
                        .replaceAll(found ->
                                "%" + HEX.toHexDigits((byte) found.group().charAt(0)));
    }

    /** The key that has this subject, with as few codes as possible. */
    public static String key(Subject subject) {
        String text = subject.toString();
        return text.indexOf('%') < 0 || text.equals(EMPTY)
                ? text
                : subject.tokens().stream().map(RoutingKeySubjects::word).collect(Collectors.joining("."));
    }

    private static String word(String token) {
        return token.equals(EMPTY)
                ? ""
                : CODES.matcher(token).replaceAll(code -> Character.toString(HexFormat.fromHexDigits(code.group(1))));
    }
}
