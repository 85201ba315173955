package io.holdfast.cli.backup;

import io.holdfast.cli.Progress;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Counts the records of a long job, and shows them on standard error. Small or short jobs show nothing. Any thread. */
final class RecordProgress {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SMALL_BYTES = 1 << 20;

    private final Progress line = new Progress();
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
    RecordProgress(String verb, long recordsMax) {
        this.verb = verb;
        this.recordsMax = recordsMax;
    }

    synchronized void add(long moreRecords, long moreBytes) {
        records += moreRecords;
        bytes += moreBytes;
        long now = System.nanoTime();
        if (now - printedNanos >= PAUSE_NANOS && bytes > SMALL_BYTES) {
            printedNanos = now;
            line.show(String.format(
                    Locale.ROOT,
                    "%s: %d%s records, %.0f MB, %.1f MB/s",
                    verb,
                    records,
                    recordsMax == 0 ? "" : " of at most " + recordsMax,
                    bytes / 1e6,
                    bytes * 1e3 / (now - startNanos)));
        }
    }

    /** Makes room for other output. */
    void clear() {
        line.clear();
    }

    synchronized long records() {
        return records;
    }
}
