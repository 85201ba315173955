package io.holdfast.subject;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches sorted {@link SubjectKeys} for those that match filters. From each key it jumps to the next one that can match. The steps
 * therefore depend on the matches, and on the distinct tokens where a filter has {@code *}, but not on the other subjects. Not thread-safe.
 */
public final class KeySearch {
    private final List<Pattern> patterns = new ArrayList<>();

    public KeySearch(List<SubjectFilter> filters) {
        filters.forEach(filter -> patterns.add(new Pattern(filter)));
    }

    /**
     * Where to look next. No matching key is at or after {@code key}, and before the result.
     *
     * @param key any bytes that do not sort before those of the previous call
     * @return equal to the key of a subject exactly if that subject matches; null if no later key can match
     */
    public byte @Nullable [] next(byte[] key) {
        byte[] first = null;
        for (Iterator<Pattern> all = patterns.iterator(); all.hasNext(); ) {
            Pattern pattern = all.next();
            byte[] target = Arrays.compareUnsigned(pattern.target, key) > 0 ? pattern.target : pattern.next(key);
            if (target == null) {
                all.remove();
            } else {
                pattern.target = target;
                first = first == null || Arrays.compareUnsigned(target, first) < 0 ? target : first;
            }
        }
        return first;
    }

    private static final class Pattern {
        private final List<byte[]> tokens;
        /** The last answer. */
        private byte[] target = new byte[0];

        Pattern(SubjectFilter filter) {
            tokens = filter.tokens().stream()
                    .map(token -> token.getBytes(StandardCharsets.UTF_8))
                    .toList();
        }

        byte @Nullable [] next(byte[] key) {
            int wildcardEnd = -1;
            int start = 0;
            for (int i = 0; i < tokens.size(); i++) {
                if (start > key.length) {
                    return continued(SubjectKeys.after(key), start, i);
                }
                if (is('>', i)) {
                    return key;
                }
                int end = start;
                while (end < key.length && key[end] != 0) {
                    end++;
                }
                byte[] token = tokens.get(i);
                int order = Arrays.compareUnsigned(key, start, end, token, 0, token.length);
                if (is('*', i)) {
                    wildcardEnd = end;
                } else if (order < 0) {
                    return continued(key, start, i);
                } else if (order > 0) {
                    return past(key, wildcardEnd);
                }
                start = end + 1;
            }
            return start > key.length ? key : past(key, wildcardEnd);
        }

        /** The first bytes of a key, and then the filter's tokens up to its next wildcard, which becomes the lowest token. */
        private byte[] continued(byte[] key, int length, int firstToken) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(key, 0, length);
            for (int i = firstToken; i < tokens.size(); i++) {
                if (i > firstToken) {
                    bytes.write(0);
                }
                if (is('*', i) || is('>', i)) {
                    bytes.write(1);
                    break;
                }
                bytes.writeBytes(tokens.get(i));
            }
            return bytes.toByteArray();
        }

        /** Sorts after all keys that have the same tokens up to the last {@code *}; null without one. */
        private static byte @Nullable [] past(byte[] key, int wildcardEnd) {
            if (wildcardEnd < 0) {
                return null;
            }
            byte[] bound = Arrays.copyOf(key, wildcardEnd + 1);
            bound[wildcardEnd] = 1;
            return bound;
        }

        private boolean is(char wildcard, int token) {
            return tokens.get(token).length == 1 && tokens.get(token)[0] == wildcard;
        }
    }
}
