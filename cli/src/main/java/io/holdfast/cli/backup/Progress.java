package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Counts the records of a long job, and prints a line on standard error every few seconds. Small jobs print nothing. Any thread. */
final class Progress {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long SMALL_BYTES = 1 << 20;

    private final String verb;
    private final long startNanos = System.nanoTime();
    private long printedNanos = startNanos;
    private final long recordsMax;
    private long records;
    private long bytes;

    /**
     * @param verb such as "restoring"
     * @param recordsMax 0 if it is not known
     */
    Progress(String verb, long recordsMax) {
        this.verb = verb;
        this.recordsMax = recordsMax;
    }

    synchronized void add(long moreRecords, long moreBytes) {
        records += moreRecords;
        bytes += moreBytes;
        long now = System.nanoTime();
        if (now - printedNanos >= PAUSE_NANOS && bytes > SMALL_BYTES) {
            printedNanos = now;
            Output.error(String.format(
                    Locale.ROOT,
                    "%s: %d%s records, %.0f MB, %.1f MB/s",
                    verb,
                    records,
                    recordsMax == 0 ? "" : " of at most " + recordsMax,
                    bytes / 1e6,
                    bytes * 1e3 / (now - startNanos)));
        }
    }

    synchronized long records() {
        return records;
    }
}
