package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.Truncation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings, declarations and positions in which two clusters differ at one moment. Not thread-safe. */
final class Mismatches {
    private static final int VALUE_CHARACTERS_MAX = 200;

    /** A subject such as "topic a, partition 0" is a part of "topic a". */
    private static final String PART = ", ";

    private static final int KEPT_MAX = 100_000;
    private static final long NO_OFFSET = -1;

    private final Map<String, Mismatch> bySubject = new LinkedHashMap<>();

    /** Null if it takes all subjects. */
    private final @Nullable NavigableSet<String> wanted;

    /** Those beyond the limit. */
    private long forgotten;

    Mismatches() {
        wanted = null;
    }

    private Mismatches(Set<String> wanted) {
        this.wanted = new TreeSet<>(wanted);
    }

    /** @param offset -1 unless the value is a position or a time, which rises while clients work */
    record Value(String text, long offset) {
        static Value of(@Nullable Object value) {
            return new Value(value == null ? "missing" : value.toString(), NO_OFFSET);
        }

        static Value at(long offset) {
            return new Value("offset " + offset, offset);
        }
    }

    private record Mismatch(Value source, Value target) {
        /** Whether the target has reached or passed what the source had earlier. */
        boolean hasCaughtUpWith(Mismatch earlier) {
            return !source.equals(earlier.source)
                    && (target.equals(earlier.source)
                            || (earlier.source.offset != NO_OFFSET
                                    && earlier.source.offset <= target.offset
                                    && target.offset <= source.offset));
        }
    }

    void add(String subject, Value source, Value target) {
        if (wanted != null && !wanted.contains(subject) && !isPartOf(wanted, subject)) {
            return;
        }
        if (bySubject.size() < KEPT_MAX) {
            bySubject.put(subject, new Mismatch(source, target));
        } else {
            forgotten++;
        }
    }

    private static boolean isPartOf(Set<String> wholes, String subject) {
        for (int at = subject.indexOf(PART); at >= 0; at = subject.indexOf(PART, at + 1)) {
            if (wholes.contains(subject.substring(0, at))) {
                return true;
            }
        }
        return false;
    }

    /** Whether it takes a subject with this beginning. */
    boolean wants(String beginning) {
        return wanted == null
                || Objects.requireNonNullElse(wanted.ceiling(beginning), "").startsWith(beginning);
    }

    /** Stands for the content of a record, which is not printed. */
    static String text(LogRecord record) {
        RecordBatchBuilder single = new RecordBatchBuilder(Compression.NONE);
        single.add(record);
        return record.sizeInBytes() + " bytes with checksum "
                + Integer.toHexString(new RecordBatch(single.build()).crc());
    }

    /** Null stands for something that is missing. */
    void compare(String subject, @Nullable Object source, @Nullable Object target) {
        if (!Objects.equals(source, target)) {
            add(subject, Value.of(source), Value.of(target));
        }
    }

    void compareOffsets(String subject, long source, long target) {
        if (source != target) {
            add(subject, Value.at(source), Value.at(target));
        }
    }

    void comparePresence(String subject, boolean source, boolean target) {
        compare(subject, source ? "present" : null, target ? "present" : null);
    }

    /** Compares each setting of two values of a kind that {@link SettingPaths} knows. */
    void compareSettings(String subject, @Nullable Object source, @Nullable Object target) {
        if (source == null || target == null) {
            comparePresence(subject, source != null, target != null);
            return;
        }
        Map<String, String> from = SettingPaths.of(source);
        Map<String, String> to = SettingPaths.of(target);
        for (String name : new TreeSet<>(Sets.union(from.keySet(), to.keySet()))) {
            compare(
                    subject + ", setting " + name,
                    from.getOrDefault(name, "not set"),
                    to.getOrDefault(name, "not set"));
        }
    }

    /** For the next look. A busy source always has new ones, so it takes only these subjects, and the parts of those that were missing. */
    Mismatches next() {
        return forgotten > 0 ? new Mismatches() : new Mismatches(bySubject.keySet());
    }

    /** Returns those that were not only the lag of a mirror. It may change this object. */
    Mismatches lastingIn(Mismatches next) {
        if (forgotten > 0) {
            return next;
        }
        Set<String> before = Set.copyOf(bySubject.keySet());
        bySubject.entrySet().removeIf(one -> {
            Mismatch now = next.bySubject.get(one.getKey());
            return now == null || now.hasCaughtUpWith(one.getValue());
        });
        bySubject.putAll(Maps.filterKeys(next.bySubject, subject -> !before.contains(subject)));
        forgotten = next.forgotten;
        return this;
    }

    long count() {
        return bySubject.size() + forgotten;
    }

    Stream<String> lines() {
        return bySubject.entrySet().stream()
                .map(one -> one.getKey() + ": " + brief(one.getValue().source) + " at the source, "
                        + brief(one.getValue().target) + " at the target");
    }

    private static String brief(Value value) {
        return Truncation.abbreviate(value.text, VALUE_CHARACTERS_MAX);
    }
}
