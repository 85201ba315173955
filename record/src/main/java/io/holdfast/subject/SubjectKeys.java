package io.holdfast.subject;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Subjects as keys of a sorted table: the tokens in UTF-8, with a zero byte between them. Keys are compared as unsigned bytes, so subjects
 * are compared token by token.
 */
public final class SubjectKeys {
    private SubjectKeys() {}

    public static byte[] of(Subject subject) {
        return subject.toString().replace('.', '\0').getBytes(StandardCharsets.UTF_8);
    }

    /** Bytes that sort after this key, and before the key of every later subject. */
    public static byte[] after(byte[] key) {
        byte[] bound = Arrays.copyOf(key, key.length + 2);
        bound[key.length + 1] = 1;
        return bound;
    }
}
