package io.holdfast.storage.journal;

import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the oldest files by one that has only the entries that groups still need. The writer of the journal plans it and takes over the
 * result; {@link #run} is for another thread, while the writer continues in later files.
 *
 * <p>The new file has the number of the last file that it replaces, and its batches end with the same sequence. It counts from the moment
 * at which its name ends with {@link #COMPLETE}: a start then {@link #finish finishes} the replacement.
 */
final class Rewrite {
    static final String COMPLETE = ".replacement";
    static final String INCOMPLETE = ".partial";

    private static final int BATCH_BYTES = 1 << 20;

    private final Path folder;
    private final NavigableMap<Long, JournalFile> replaced;
    private final long nextSequence;
    private final List<GroupLog.Part> parts = new ArrayList<>();
    private volatile @Nullable JournalFile result;

    /**
     * @param replaced no later file may remove entries of the logs that need these files
     * @param nextSequence the first sequence of the file after them
     */
    Rewrite(Path folder, SortedMap<Long, JournalFile> replaced, long nextSequence, Collection<GroupLog> needing) {
        this.folder = folder;
        this.replaced = new TreeMap<>(replaced);
        this.nextSequence = nextSequence;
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

    void run(FileWork work) throws IOException {
        long number = replaced.lastKey();
        Path path = JournalFile.newPath(folder, number, nextSequence - batchCount());
        Path incomplete = Path.of(path + INCOMPLETE);
        try (JournalFile file = JournalFile.open(path, incomplete)) {
            if (!copyTo(file, work)) {
                Files.delete(incomplete);
                return;
            }
            Path complete = Files.move(incomplete, Path.of(path + COMPLETE));
            DurableDirectory.force(folder);
            finish(folder, complete);
            JournalFile written = JournalFile.open(path, path);
            written.endsAt(file.end());
            result = written;
        }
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
    private boolean copyTo(JournalFile file, FileWork work) throws IOException {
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
        batch.replaceChecksum(position, isCutOff ? ~Batch.checksum(bytes) : bytes.getInt(0));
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
                    .sorted(Comparator.reverseOrder()) // a version that does not know this file then finds a gap
                    .toList();
        }
        for (Path one : older) {
            Files.delete(one);
        }
        DurableDirectory.force(folder);
        Files.move(complete, path);
        DurableDirectory.force(folder);
    }
}
