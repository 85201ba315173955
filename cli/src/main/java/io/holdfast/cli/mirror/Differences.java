package io.holdfast.cli.mirror;

import io.holdfast.cli.Output;

/** Prints the first differences between two clusters, and counts all. For one thread. */
final class Differences {
    private static final int PRINTED_MAX = 100;

    private final Notes notes;
    private long count;

    Differences(Notes notes) {
        this.notes = notes;
    }

    void add(String text) {
        if (++count <= PRINTED_MAX) {
            notes.clearProgress();
            Output.line(text);
        }
    }

    void addAll(Mismatches found) {
        long total = count + found.count();
        found.lines().limit(PRINTED_MAX).forEach(this::add);
        count = total;
    }

    boolean isEmpty() {
        return count == 0;
    }

    String summary() {
        if (count <= 1) {
            return count == 0 ? "no differences" : "1 difference";
        }
        return count + " differences"
                + (count > PRINTED_MAX ? ", of which the first " + PRINTED_MAX + " are shown" : "");
    }
}
