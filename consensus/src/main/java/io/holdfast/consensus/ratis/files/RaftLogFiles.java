package io.holdfast.consensus.ratis.files;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs a group's Raft log before the group is opened, because recovery must know which entries the log contains. An entry
 * that was being flushed during a power failure ends the log. An entry that was flushed and is unreadable is damage (docs/design/log.md).
 * The caller makes sure that the group is closed.
 */
public final class RaftLogFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLogFiles.class);
    private static final int PIECE_BYTES = 128 << 10;
    private static final String CURRENT = "current";

    private RaftLogFiles() {}

    /**
     * Passes all entries after {@code index} to the callback, in order. The entries do not include their batches.
     *
     * @param group folder of the group
     * @param index of the last entry that the checkpoint includes; -1 if there is none
     * @throws IOException if an entry is missing or unreadable, other than an incomplete last one
     */
    public static void forEachAfter(Path group, long index, Consumer<LogEntryProto> consumer) throws IOException {
        read(group, files(group), index, consumer);
    }

    /**
     * Repairs a log so that Ratis can open it. Ratis trusts the log as it finds it.
     *
     * <p>A log that ends before the checkpoint is deleted. This happens if the process ends after it has adopted another replica's
     * checkpoint and before it has deleted the old log. Ratis would keep the last file but could never append to it, because the next entry
     * would leave a gap. Files before a gap are deleted too. Ratis purges the newest file first, so a gap remains if the process ends
     * between two deletions.
     *
     * <p>An incomplete last entry is removed. Entries after the checkpoint are written again and flushed, because they may exist only in
     * the kernel's memory: the last process may have been killed before a flush, or may have stopped after a failed flush, after which the
     * kernel treats the data as written (docs/design/log.md).
     *
     * @param checkpoint index of the last entry that the checkpoint includes; -1 if there is none
     * @return whether the log was deleted
     */
    public static boolean prepare(Path group, long checkpoint) throws IOException {
        List<RaftLogFile> files = files(group);
        if (files.isEmpty()) {
            read(group, files, checkpoint, entry -> {});
            return false;
        }
        RaftLogFile.End end = read(group, files, checkpoint, entry -> {});
        if (end.index() < checkpoint) {
            delete(group, files);
            return true;
        }
        RaftLogFile last = files.get(files.size() - 1);
        if (end.torn()) {
            LOG.warn(
                    "power failed while entry {} was being written: removing its remains from {}",
                    end.index() + 1,
                    last.path());
            cut(last.path(), end.position());
        }
        if (last.lastIndex() != null && last.lastIndex() > end.index()) {
            files.set(files.size() - 1, last.endingWith(end.index()));
            DurableDirectory.force(group.resolve(CURRENT));
        }
        int first = files.size() - 1;
        while (first > 0 && isNext(files.get(first - 1), files.get(first))) {
            first--;
        }
        delete(group, files.subList(0, first));
        for (int i = files.size() - 1; i >= first && lastIndex(files.get(i), end) > checkpoint; i--) {
            writeOnceMore(files.get(i).path());
        }
        return false;
    }

    /** Reads the entries after the checkpoint. A log without files ends at the checkpoint. */
    private static RaftLogFile.End read(
            Path group, List<RaftLogFile> files, long checkpoint, Consumer<LogEntryProto> consumer) throws IOException {
        RaftLogFile.End end = new RaftLogFile.End(checkpoint, 0, false);
        long next = checkpoint + 1;
        for (int i = 0; i < files.size(); i++) {
            RaftLogFile file = files.get(i);
            if (i < files.size() - 1 && lastIndex(file, end) <= checkpoint) {
                continue;
            }
            if (file.firstIndex() > next) {
                throw new DamagedLogException("entries " + next + " to " + (file.firstIndex() - 1)
                        + " of the Raft log in " + group + " are missing");
            }
            end = file.read(entry -> {
                if (entry.getIndex() > checkpoint) {
                    consumer.accept(entry);
                }
            });
            next = Math.max(next, end.index() + 1);
        }
        long flushed = LogMark.read(group);
        if (next <= flushed || (end.torn() && end.index() < checkpoint)) {
            Path last = files.isEmpty() ? group : files.get(files.size() - 1).path();
            throw new DamagedLogException("the Raft log in " + last + " is readable up to entry " + end.index()
                    + ", but was flushed up to " + Math.max(flushed, checkpoint));
        }
        return end;
    }

    /** @param end of the log, for the file that Ratis appends to */
    private static long lastIndex(RaftLogFile file, RaftLogFile.End end) {
        Long last = file.lastIndex();
        return last == null ? end.index() : last;
    }

    private static boolean isNext(RaftLogFile file, RaftLogFile next) {
        Long last = file.lastIndex();
        return last != null && last + 1 == next.firstIndex();
    }

    /** Reads all files, as Ratis does when it opens the log. So it also finds damage before the checkpoint. */
    static void verify(Path group) throws IOException {
        for (RaftLogFile file : files(group)) {
            if (file.read(entry -> {}).torn() && file.lastIndex() != null) {
                throw new DamagedLogException(file.path() + " has other bytes after its last entry");
            }
        }
    }

    public static boolean exist(Path group) throws IOException {
        return !files(group).isEmpty();
    }

    /** Deletes the files of a log that has moved to the journal. */
    public static void deleteAll(Path group) throws IOException {
        delete(group, files(group));
    }

    private static void delete(Path group, List<RaftLogFile> files) throws IOException {
        if (!files.isEmpty()) {
            for (RaftLogFile file : files) { // oldest first, so that the remaining log never has a gap
                Files.delete(file.path());
            }
            DurableDirectory.force(group.resolve(CURRENT));
        }
    }

    private static void cut(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
            channel.force(true);
        }
    }

    private static void writeOnceMore(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            for (long at = 0; channel.read(piece.clear(), at) > 0; at += piece.limit()) {
                piece.flip();
                for (long to = at; piece.hasRemaining(); ) {
                    to += channel.write(piece, to);
                }
            }
            channel.force(false);
        }
    }

    private static List<RaftLogFile> files(Path group) throws IOException {
        List<RaftLogFile> files = new ArrayList<>();
        Path current = group.resolve(CURRENT);
        if (!Files.isDirectory(current)) {
            return files;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(current)) {
            for (Path path : all) {
                RaftLogFile file = RaftLogFile.of(path);
                if (file != null) {
                    files.add(file);
                }
            }
        }
        files.sort(Comparator.comparingLong(RaftLogFile::firstIndex));
        return files;
    }
}
