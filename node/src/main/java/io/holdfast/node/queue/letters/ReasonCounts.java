package io.holdfast.node.queue.letters;

import com.google.common.collect.Comparators;
import com.google.protobuf.Timestamp;
import io.holdfast.v1.DeadLetterCounts;
import io.holdfast.v1.DeadLetterReason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Counts dead letters by reason, in a limited number of rows. Reasons that differ only in numbers share a row. One thread. */
final class ReasonCounts {
    static final int ROWS_MAX = 1_000;
    private static final int BYTES_MAX = 512 << 10;
    private static final int EXAMPLE_BYTES = 100;

    /** Besides its texts. */
    private static final int ROW_BYTES = 64;

    /** A UUID, a hexadecimal number with 0x, a hexadecimal id with a digit, or a decimal number. */
    private static final Pattern NUMBER = Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"
            + "|0x\\p{XDigit}+"
            + "|(?<!\\p{Alnum})(?=[a-fA-F]*+\\d)\\p{XDigit}{6,}+(?!\\p{Alnum}|[.,]\\d)"
            + "|\\d++(?:[.,]\\d++)*+");

    private static final Pattern CONTROLS = Pattern.compile("\\p{Cc}+");

    private static final Comparator<Timestamp> BY_TIME =
            Comparator.comparingLong(Timestamp::getSeconds).thenComparingInt(Timestamp::getNanos);

    private final Map<String, DeadLetterReason.Builder> rows = new HashMap<>();
    private long bytes;
    private long others;

    /** Continues earlier counts. */
    ReasonCounts(DeadLetterCounts before) {
        before.getReasonsList().forEach(row -> admit(row.toBuilder()));
        others += before.getOtherLetters();
    }

    /** What the reasons of a row have in common. It is its own pattern, and can be typed in a terminal. */
    static String pattern(String reason) {
        return CONTROLS.matcher(NUMBER.matcher(reason).replaceAll("<n>")).replaceAll(" ");
    }

    void add(StoredDeadLetter letter) {
        String reason = letter.reason();
        String pattern = pattern(reason);
        Timestamp time = letter.lastFailure();
        DeadLetterReason.Builder row = rows.get(pattern);
        if (row == null) {
            admit(DeadLetterReason.newBuilder()
                    .setPattern(pattern)
                    .setReason(reason)
                    .setLetters(1)
                    .setFirst(time)
                    .setLast(time)
                    .setExample(letter.value(EXAMPLE_BYTES)));
        } else {
            // Letters of different partitions do not arrive in the order of their failures.
            row.setLetters(row.getLetters() + 1)
                    .setFirst(Comparators.min(row.getFirst(), time, BY_TIME))
                    .setLast(Comparators.max(row.getLast(), time, BY_TIME));
            if (!row.getReason().equals(reason)) {
                row.setReason(pattern);
            }
        }
    }

    /** The size of a row does not depend on its letters, so a row that fits once fits in each later call. */
    private void admit(DeadLetterReason.Builder row) {
        long size = ROW_BYTES
                + 2L * row.getPatternBytes().size()
                + row.getExampleBytes().size();
        if (rows.size() < ROWS_MAX && bytes + size <= BYTES_MAX) {
            rows.put(row.getPattern(), row);
            bytes += size;
        } else {
            others += row.getLetters();
        }
    }

    DeadLetterCounts.Builder toApi() {
        return DeadLetterCounts.newBuilder()
                .addAllReasons(rows.values().stream()
                        .map(DeadLetterReason.Builder::build)
                        .sorted(Comparator.comparingLong(DeadLetterReason::getLetters)
                                .reversed()
                                .thenComparing(DeadLetterReason::getPattern))
                        .toList())
                .setOtherLetters(others);
    }
}
