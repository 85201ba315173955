package io.holdfast.storage.journal;

import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the oldest files by one that has only the entries that groups still need. The writer of the journal plans it and takes over the
 * result; {@link #run} is for another thread, while the writer continues in later files.
 *
 * <p>The new file has the number of the last file that it replaces, and its batches end with the same sequence. It counts from the moment
 * at which its name ends with {@link #COMPLETE}: a start then {@link #finish finishes} the replacement.
 */
final class JournalRewrite {
    static final String COMPLETE = ".replacement";
    static final String INCOMPLETE = ".partial";

    private static final Logger LOG = LoggerFactory.getLogger(JournalRewrite.class);
    private static final int BATCH_BYTES = 1 << 20;

    private final Path folder;
    private final NavigableMap<Long, JournalFile> replaced;
    private final long nextSequence;
    private final long reservedBytes;
    private final List<GroupLog.Part> parts = new ArrayList<>();
    private volatile @Nullable JournalFile result;
    private volatile boolean isComplete;
    private volatile boolean isAbandoned;

    /**
     * @param replaced no later file may remove entries of the logs that need these files
     * @param nextSequence the first sequence of the file after them
     * @param reservedBytes free space that it leaves to the writer of the journal
     */
    JournalRewrite(
            Path folder,
            SortedMap<Long, JournalFile> replaced,
            long nextSequence,
            long reservedBytes,
            Collection<GroupLog> needing) {
        this.folder = folder;
        this.replaced = new TreeMap<>(replaced);
        this.nextSequence = nextSequence;
        this.reservedBytes = reservedBytes;
        needing.forEach(log -> parts.add(log.neededUpTo(replaced.lastKey())));
    }

    Collection<JournalFile> replaced() {
        return replaced.values();
    }

    /** The new file; null until it has taken the place of the others on disk. */
    @Nullable
    JournalFile result() {
        return result;
    }

    /** The entries, with their new places once there is a {@link #result}. */
    List<GroupLog.Part> parts() {
        return parts;
    }

    /** Whether the replaced files may be gone from the folder. */
    boolean isComplete() {
        return isComplete;
    }

    /** Whether it has ended without changing the journal. */
    boolean isAbandoned() {
        return isAbandoned;
    }

    void run(FileWorker work) throws IOException {
        Path path = JournalFile.newPath(folder, replaced.lastKey(), nextSequence - batchCount());
        Path incomplete = Path.of(path + INCOMPLETE);
        long end = prepare(path, incomplete, work);
        if (end < 0) {
            Files.deleteIfExists(incomplete);
            isAbandoned = true;
            return;
        }
        isComplete = true;
        finish(folder, Files.move(incomplete, Path.of(path + COMPLETE)));
        JournalFile written = JournalFile.open(path, path);
        written.endsAt(end);
        result = written;
    }

    /**
     * Writes the new file. The journal does not rely on it yet, so a failure does no harm.
     *
     * @return where its batches end; negative if it is not complete
     */
    private long prepare(Path path, Path incomplete, FileWorker work) {
        try (JournalFile file = JournalFile.open(path, incomplete)) {
            long bytes = parts.stream().mapToLong(JournalRewrite::bytesOf).sum();
            if (work.freeBytes() < bytes + reservedBytes) {
                throw new IOException("the disk has no room for " + bytes + " further bytes");
            }
            return copyTo(file, work) ? file.end() : -1;
        } catch (IOException e) {
            LOG.warn("the journal keeps its old files, and tries again to replace them later: {}", e.getMessage());
            return -1;
        }
    }

    private static long bytesOf(GroupLog.Part part) {
        EntryIndex entries = part.entries();
        return LongStream.rangeClosed(entries.first(), entries.last())
                .map(index -> Batch.ENTRY_BYTES + entries.placeOf(index).length())
                .sum();
    }

    private long batchCount() {
        long count = 0;
        long bytes = 0;
        for (GroupLog.Part part : parts) {
            EntryIndex entries = part.entries();
            for (long index = entries.first(); index <= entries.last(); index++) {
                count += bytes == 0 ? 1 : 0;
                bytes = filled(bytes, entries.placeOf(index));
            }
        }
        return count;
    }

    /** The size of a batch after a further entry; 0 if the batch ends with this entry. */
    private static long filled(long bytes, EntryIndex.Place entry) {
        long size = bytes + Batch.ENTRY_BYTES + entry.length();
        return size < BATCH_BYTES ? size : 0;
    }

    /** Returns false if the journal is being closed. */
    private boolean copyTo(JournalFile file, FileWorker work) throws IOException {
        Batch batch = new Batch();
        long sequence = file.firstSequence();
        long bytes = 0;
        for (GroupLog.Part part : parts) {
            EntryIndex entries = part.entries();
            for (long index = entries.first(); index <= entries.last(); index++) {
                EntryIndex.Place from = entries.placeOf(index);
                int position = copy(part, index, batch);
                entries.move(index, new EntryIndex.Place(file.number(), file.end() + position, from.length()));
                bytes = filled(bytes, from);
                if (bytes == 0) {
                    file.append(batch, sequence++);
                }
                if (work.isClosing()) {
                    return false;
                }
            }
        }
        if (!batch.isEmpty()) {
            file.append(batch, sequence);
        }
        return true;
    }

    /** The entry keeps its checksum. So if it is damaged, only its replica stops, when it reads the entry. */
    private int copy(GroupLog.Part part, long index, Batch batch) throws IOException {
        EntryIndex entries = part.entries();
        EntryIndex.Place place = entries.placeOf(index);
        ByteBuffer bytes = ByteBuffer.allocate(Batch.CHECKSUM_BYTES + place.length());
        Objects.requireNonNull(replaced.get(place.file())).read(bytes, place.position());
        boolean isCutOff = bytes.hasRemaining();
        int position = batch.entry(
                part.log().group(),
                index,
                entries.termAt(index),
                index == entries.first() ? part.previousTerm() : entries.termAt(index - 1),
                part.changesOfMembers().contains(index),
                entries.lacksPayload(index),
                bytes.position(Batch.CHECKSUM_BYTES));
        batch.replaceChecksum(position, isCutOff ? ~Checksums.crc32c(bytes) : bytes.getInt(0));
        return position;
    }

    /** Deletes the files that a complete file replaces, and gives it its name. */
    static void finish(Path folder, Path complete) throws IOException {
        String name = complete.getFileName().toString();
        Path path = folder.resolve(name.substring(0, name.length() - COMPLETE.length()));
        long number = JournalFile.numberOf(path);
        List<Path> older;
        try (var paths = Files.list(folder)) {
            older = paths.filter(one -> JournalFile.numberOf(one) > 0 && JournalFile.numberOf(one) <= number)
                    .toList();
        }
        DurableDirectory.force(folder); // the name of the complete file
        for (Path one : older) {
            Files.delete(one);
        }
        DurableDirectory.force(folder);
        Files.move(complete, path);
        DurableDirectory.force(folder);
    }
}
