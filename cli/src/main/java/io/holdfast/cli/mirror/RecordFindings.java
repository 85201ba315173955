package io.holdfast.cli.mirror;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The offsets at which a partition differs from its source. Not thread-safe. */
final class RecordFindings {
    private static final int RANGES_SHOWN = 5;

    private final Map<Kind, RangeSet<Long>> found = new EnumMap<>(Kind.class);
    private final int rangesMax;

    enum Kind {
        MISSING("lacks records"),
        EXTRA("has records that the source lacks"),
        KEY("has other keys"),
        VALUE("has other values"),
        HEADERS("has other headers"),
        TIMESTAMP("has other timestamps");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /** @param rangesMax of each kind. The last range then grows to include all later findings */
    RecordFindings(int rangesMax) {
        this.rangesMax = Math.max(rangesMax, RANGES_SHOWN + 1);
    }

    void compare(long offset, LogRecord source, LogRecord target) {
        if (!Arrays.equals(source.key(), target.key())) {
            add(Kind.KEY, offset);
        }
        if (!Arrays.equals(source.value(), target.value())) {
            add(Kind.VALUE, offset);
        }
        if (!isSame(source.headers(), target.headers())) {
            add(Kind.HEADERS, offset);
        }
        if (source.timestampMs() != target.timestampMs()) {
            add(Kind.TIMESTAMP, offset);
        }
    }

    private static boolean isSame(List<RecordHeader> source, List<RecordHeader> target) {
        return source.size() == target.size()
                && IntStream.range(0, source.size())
                        .allMatch(i -> source.get(i).name().equals(target.get(i).name())
                                && Arrays.equals(
                                        source.get(i).value(), target.get(i).value()));
    }

    void add(Kind kind, long offset) {
        RangeSet<Long> offsets = found.computeIfAbsent(kind, absent -> TreeRangeSet.create());
        long from = offsets.asRanges().size() < rangesMax
                ? offset
                : Math.min(offset, offsets.span().upperEndpoint());
        offsets.add(Range.closedOpen(from, offset + 1));
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** Forgets the findings, and returns their offsets. */
    RangeSet<Long> takeOffsets() {
        RangeSet<Long> all = TreeRangeSet.create();
        found.values().forEach(all::addAll);
        found.clear();
        return all;
    }

    /** One for each kind. */
    List<String> lines() {
        return found.entrySet().stream()
                .map(one -> "the target " + one.getKey().text + ", at offsets "
                        + text(one.getValue().asRanges()))
                .toList();
    }

    private static String text(Set<Range<Long>> ranges) {
        return ranges.stream()
                        .limit(RANGES_SHOWN)
                        .map(one -> one.upperEndpoint() - one.lowerEndpoint() == 1
                                ? one.lowerEndpoint().toString()
                                : one.lowerEndpoint() + " to " + (one.upperEndpoint() - 1))
                        .collect(Collectors.joining(", "))
                + (ranges.size() > RANGES_SHOWN ? " and more" : "");
    }
}
