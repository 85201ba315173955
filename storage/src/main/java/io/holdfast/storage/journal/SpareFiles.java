package io.holdfast.storage.journal;

import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.LargeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of full size that wait to be written over, which is faster than letting a new file grow: dropped files, and files of zeros. The
 * writer of the journal calls it, and {@link FileWorker} changes the files. A start deletes them, because the age of their content is unknown.
 */
final class SpareFiles {
    static final String SUFFIX = ".unneeded";

    private static final Logger LOG = LoggerFactory.getLogger(SpareFiles.class);
    private static final int ZEROS_BYTES = 16 << 10;
    /** A flush of the journal may have to wait for so many zeros. */
    private static final int ZEROS_PER_FLUSH = 1 << 20;

    private final Path folder;
    private final JournalSettings settings;
    private final FileWorker work;
    private final Queue<Spare> ready = new ConcurrentLinkedQueue<>();
    /** Number of the last file for which a successor was prepared. */
    private long preparedFor;

    /** The files up to this number are not used again. */
    private long erasedTo;

    /**
     * @param number that it had in the journal
     * @param droppedMs when it left the journal; {@link Long#MAX_VALUE} if it has only zeros
     */
    record Spare(Path path, long number, long droppedMs) {
        boolean hasEntries() {
            return droppedMs != Long.MAX_VALUE;
        }
    }

    SpareFiles(Path folder, JournalSettings settings, FileWorker work) {
        this.folder = folder;
        this.settings = settings;
        this.work = work;
    }

    boolean isEmpty() {
        return ready.isEmpty();
    }

    @Nullable
    Spare take() {
        Spare spare = ready.poll();
        while (spare != null && isErased(spare)) {
            delete(spare.path);
            spare = ready.poll();
        }
        return spare;
    }

    /** Has the files deleted that had a number up to this one, also those that are still being dropped. */
    void erase(long lastFile) {
        erasedTo = lastFile;
    }

    private boolean isErased(Spare spare) {
        return spare.hasEntries() && spare.number <= erasedTo;
    }

    /**
     * Takes the oldest file out of the journal.
     *
     * @param sparesMax it is deleted if there are so many spare files
     */
    void drop(JournalFile file, int sparesMax) {
        long nowMs = settings.nowMs();
        work.add(() -> {
            file.close();
            Path kept = folder.resolve(file.number() + SUFFIX);
            boolean isKept = ready.size() < sparesMax && file.end() >= settings.fileBytes();
            if (isKept) {
                Files.move(file.path(), kept);
            } else {
                LargeFiles.delete(file.path());
            }
            // If a power failure restored this file but not the next one, the journal would have a gap.
            DurableDirectory.force(folder);
            if (isKept) {
                ready.add(new Spare(kept, file.number(), nowMs));
            }
        });
    }

    /** Deletes the files whose entries must not stay any longer. */
    void expire(long nowMs) {
        for (Spare spare : ready) {
            if (isErased(spare)
                    || (spare.hasEntries() && Math.abs(nowMs - spare.droppedMs) >= settings.spareAgeMsMax())) {
                ready.remove(spare);
                delete(spare.path);
            }
        }
    }

    void delete(Path path) {
        work.add(() -> {
            LargeFiles.delete(path);
            DurableDirectory.force(folder);
        });
    }

    /** Makes a file of zeros to follow this file, unless there is a spare one. */
    void prepareAfter(JournalFile current) {
        if (preparedFor == current.number() || !ready.isEmpty()) {
            return;
        }
        preparedFor = current.number();
        Path path = folder.resolve(current.number() + "-zeros" + SUFFIX);
        work.add(() -> {
            boolean hasRoom = work.freeBytes() > settings.filesMax() * settings.fileBytes();
            if (ready.isEmpty() && hasRoom && fill(path)) {
                ready.add(new Spare(path, 0, Long.MAX_VALUE));
            } else {
                Files.deleteIfExists(path);
            }
        });
    }

    /** Writes in small pieces, because the kernel may otherwise cache the file in large pages, and write a whole one with each flush. */
    private boolean fill(Path path) {
        ByteBuffer zeros = ByteBuffer.allocate(ZEROS_BYTES);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long size = 0;
            while (size < settings.fileBytes() && !work.isClosing()) {
                size += channel.write(zeros.slice(0, (int) Math.min(ZEROS_BYTES, settings.fileBytes() - size)), size);
                if (size % ZEROS_PER_FLUSH == 0 || size >= settings.fileBytes()) {
                    channel.force(false);
                }
            }
            return size >= settings.fileBytes();
        } catch (IOException e) {
            LOG.warn("the journal continues in a growing file, because {} was not written: {}", path, e.getMessage());
            return false;
        }
    }
}
