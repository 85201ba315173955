package io.holdfast.subject;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address of a message: a list of tokens, written with dots, such as {@code orders.eu.created}. A token has any characters except dots,
 * spaces and control characters, and is not a wildcard. Immutable.
 */
public final class Subject implements Comparable<Subject> {
    /** Of a subject or filter in UTF-8, with its dots. */
    public static final int BYTES_MAX = 512;

    public static final int TOKENS_MAX = 32;

    /** The first token of the subjects on which clients get replies. No topic can list them. */
    public static final String INBOX = "_INBOX";

    /** Begins the second token of each inbox that a node makes and reads for one connection. */
    public static final String NODE_INBOX = "amq-";

    /** What a decoder makes of invalid bytes. */
    private static final char REPLACEMENT = 0xFFFD;

    private final String text;
    /** Null until they are needed. Threads may each set it, because the list is immutable. */
    private @Nullable List<String> tokens;

    private Subject(String text) {
        this.text = text;
    }

    /** @throws InvalidSubjectException if the text is not a subject */
    public static Subject parse(String text) {
        Tokens.check(text, "subject");
        if (Tokens.hasWildcard(text)) {
            throw new InvalidSubjectException("use wildcards only in filters: the subject '" + text + "' has one");
        }
        return new Subject(text);
    }

    /** @throws InvalidSubjectException if the bytes are not a subject in UTF-8 */
    public static Subject parse(byte[] utf8) {
        String text = new String(utf8, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0 && !Arrays.equals(utf8, text.getBytes(StandardCharsets.UTF_8))) {
            throw new InvalidSubjectException("write the subject in UTF-8: it has other bytes");
        }
        return parse(text);
    }

    public List<String> tokens() {
        List<String> known = tokens;
        if (known == null) {
            known = Tokens.split(text);
            tokens = known;
        }
        return known;
    }

    /** Whether its first token is {@link #INBOX}. */
    public boolean isInbox() {
        return text.startsWith(INBOX) && (text.length() == INBOX.length() || text.charAt(INBOX.length()) == '.');
    }

    /** Compares token by token, and tokens by their bytes in UTF-8. */
    @Override
    public int compareTo(Subject other) {
        return Arrays.compareUnsigned(SubjectKeys.of(this), SubjectKeys.of(other));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Subject subject && text.equals(subject.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The tokens with dots between them. */
    @Override
    public String toString() {
        return text;
    }
}
