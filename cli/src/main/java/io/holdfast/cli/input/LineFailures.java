package io.holdfast.cli.input;

import io.holdfast.client.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the records that were not acknowledged, and keeps the causes of the first lines. Any thread may call it. */
public final class LineFailures {
    private static final int LINES_MAX = 10;

    private final NavigableMap<Long, String> first = new TreeMap<>();
    private long count;

    public synchronized void add(long line, @Nullable String why, WriteOutcome outcome) {
        count++;
        first.putIfAbsent(line, "line " + line + ": " + why + " (outcome " + outcome + ")");
        if (first.size() > LINES_MAX) {
            first.pollLastEntry();
        }
    }

    public synchronized long count() {
        return count;
    }

    /** Lines to print; none if nothing has failed. */
    public synchronized List<String> report() {
        List<String> lines = new ArrayList<>();
        for (String cause : first.values()) {
            lines.add((lines.isEmpty() ? count + " records failed; the first because: " : "  ") + cause);
        }
        return lines;
    }
}
