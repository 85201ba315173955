package io.holdfast.storage.journal;

import io.holdfast.storage.log.FlushedMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads a journal after a stop or a crash. A batch is written only after the one before was flushed. So an unreadable batch was incomplete
 * when the process ended if nothing follows it, and is ignored. If something follows, or the batch was sealed, it is damaged. Without the
 * mark of the sealed batches, the journal may have lost its end. {@link LogReplay} finds the logs that the damage affects.
 *
 * <p>The last batch may be in the page cache only: the process may have ended before the flush, or because it failed. So it is written
 * again.
 */
final class JournalRecovery {
    private final Path folder;
    private final NavigableMap<Long, JournalFile> files;
    private final LogReplay logs;
    private final JournalBatches reader = new JournalBatches();
    private final List<String> findings = new ArrayList<>();
    private final Set<JournalFile> damaged = new LinkedHashSet<>();
    /** The batch that the ends follow. No later batch may get its sequence, even if all files are lost: the ends would pass for its own. */
    private final long endsSequence;
    /** Null if there are none, or they are replayed. */
    private @Nullable ByteBuffer ends;
    /** Sequence of the next batch. */
    private long next;

    /**
     * @param next sequence of the next batch
     * @param findings describe the damage, and name its files
     */
    record Result(long next, List<String> findings, Set<JournalFile> damaged) {}

    /** @param ends see {@link EndsFile#read} */
    JournalRecovery(Path folder, NavigableMap<Long, JournalFile> files, @Nullable ByteBuffer ends, LogReplay logs) {
        this.folder = folder;
        this.files = files;
        this.logs = logs;
        endsSequence = ends == null ? FlushedMark.NONE : Batch.sequenceAt(ends, 0);
        // The newest file begins with the same facts, and the sequences of older ones change in a rewrite.
        boolean isNewer =
                !files.isEmpty() && endsSequence >= files.lastEntry().getValue().firstSequence();
        this.ends = isNewer ? ends : null;
    }

    /**
     * Restores the logs of all groups.
     *
     * @param mark sequence of a batch that must exist
     */
    Result run(OptionalLong mark) throws IOException {
        long flushedEnd = Math.max(mark.orElse(FlushedMark.NONE), endsSequence) + 1;
        next = files.isEmpty() ? 0 : files.firstEntry().getValue().firstSequence();
        for (JournalFile file : files.values()) {
            var following = files.higherEntry(file.number());
            if (following == null) {
                read(file, flushedEnd, Long.MAX_VALUE);
            } else { // a file is created after everything before it was flushed
                long end = following.getValue().firstSequence();
                read(file, end, end);
            }
        }
        if (next < flushedEnd && files.isEmpty()) {
            lose(flushedEnd, "all files of " + folder + " are missing");
        }
        if (mark.isEmpty() && !files.isEmpty()) {
            lose(next, FlushedMark.fileIn(folder) + " is missing or damaged, so the journal may have lost its end");
        }
        logs.finish();
        return new Result(next, findings, damaged);
    }

    /**
     * @param flushedEnd the batches before this one were flushed
     * @param end the batches from this one on are not in the file
     */
    private void read(JournalFile file, long flushedEnd, long end) throws IOException {
        BatchSearch search = new BatchSearch(file);
        long position = 0;
        long lastPosition = -1;
        while (next < end) {
            JournalBatches.Found batch = reader.read(file, position, next);
            if (batch == null || (!batch.isIntact() && next >= flushedEnd)) {
                BatchSearch.Place later = search.after(new BatchSearch.Place(position, next), end);
                if (later == null) {
                    break;
                }
                if (batch == null) {
                    damaged.add(file);
                    lose(later.sequence(), file.damageAt(position));
                    position = later.position();
                    continue;
                }
            }
            if (batch.bytes().limit() == Batch.HEADER_BYTES) { // earlier versions ended a flushed journal so
                lastPosition = -1;
                break;
            }
            replay(batch, file, position);
            lastPosition = position;
            position = JournalFile.aligned(position + batch.bytes().limit());
        }
        file.endsAt(position);
        if (next < flushedEnd) {
            damaged.add(file);
            lose(flushedEnd, file.damageAt(position) + ", or the file after it is missing");
        } else if (end == Long.MAX_VALUE && lastPosition >= 0) {
            writeAgain(file, lastPosition);
        }
    }

    private void replay(JournalBatches.Found batch, JournalFile file, long position) throws IOException {
        if (!batch.isIntact()) {
            damaged.add(file);
            findings.add(file.damageAt(position));
        }
        logs.replay(batch, file, position);
        replayEndsBefore(++next);
    }

    /** The batches before this one are lost. */
    private void lose(long until, String description) {
        findings.add(description);
        logs.lost(description);
        boolean isLostAfterEnds = ends == null || endsSequence < until - 1;
        replayEndsBefore(until);
        if (isLostAfterEnds) {
            logs.lost(description);
        }
        next = until;
    }

    private void replayEndsBefore(long sequence) {
        if (ends != null && endsSequence < sequence) {
            if (!findings.isEmpty()) {
                logs.replayEnds(ends);
            }
            ends = null;
        }
    }

    private void writeAgain(JournalFile file, long position) throws IOException {
        JournalBatches.Found last = reader.read(file, position, next - 1);
        if (last != null && last.isIntact()) {
            file.write(last.bytes(), position);
            file.force();
        }
    }
}
