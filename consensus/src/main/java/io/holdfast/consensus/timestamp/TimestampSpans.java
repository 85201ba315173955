package io.holdfast.consensus.timestamp;

import java.util.ArrayList;
import java.util.List;

/** Consecutive spans of a log. Their number is limited, so they grow with the log. Not thread-safe. */
final class TimestampSpans {
    private static final int SPAN_HEAP_BYTES = 70;

    static final int SPANS_MAX = 1024;
    static final int SPAN_BYTES_MIN = 256 << 10;

    private final List<TimestampSpan> spans = new ArrayList<>();

    /** Adds the next records of the log. */
    void add(TimestampSpan next) {
        spans.add(next);
        int previous = spans.size() - 2;
        if (previous >= 0 && spans.get(previous).bytes() < SPAN_BYTES_MIN) {
            mergeWithNext(previous);
        } else if (spans.size() > SPANS_MAX) {
            mergeWithNext(smallestPair());
        }
    }

    /** Leaves out the last span, which still fills. */
    private int smallestPair() {
        int smallest = 0;
        for (int i = 1; i < spans.size() - 2; i++) {
            smallest = pairBytes(i) < pairBytes(smallest) ? i : smallest;
        }
        return smallest;
    }

    private long pairBytes(int first) {
        return spans.get(first).bytes() + spans.get(first + 1).bytes();
    }

    private void mergeWithNext(int first) {
        spans.set(first, spans.get(first).plus(spans.remove(first + 1)));
    }

    /** Returns whether a span was removed. */
    boolean trim(long startOffset) {
        return spans.removeIf(span -> span.until() <= startOffset);
    }

    boolean isEmpty() {
        return spans.isEmpty();
    }

    /** The offset after the last span; 0 if there is none. */
    long end() {
        return spans.isEmpty() ? 0 : spans.get(spans.size() - 1).until();
    }

    /** The spans that have this offset or later ones. */
    List<TimestampSpan> from(long offset) {
        return spans.stream().filter(span -> span.until() > offset).toList();
    }

    long heapBytes() {
        return (long) spans.size() * SPAN_HEAP_BYTES;
    }
}
