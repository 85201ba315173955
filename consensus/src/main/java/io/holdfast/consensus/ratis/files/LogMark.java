package io.holdfast.consensus.ratis.files;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.FlushedMark;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The {@link FlushedMark} of a log in Ratis' files, without which a shortened log looks like a whole one. Earlier versions never flush the
 * mark, so after a power failure their logs can lack it. This class flushes the first mark, and then creates the empty file
 * {@code needs-mark}. From then on, a missing or unreadable mark is damage. Any thread; blocks.
 */
public final class LogMark implements Closeable {
    private final Path group;
    private final FlushedMark mark;
    /** After a start, entries are applied again, which must not lower the mark. */
    private final long atStart;

    private boolean isNeeded;
    private boolean closed;

    /** @param group folder of the group */
    public LogMark(Path group) throws IOException {
        this.group = group;
        this.mark = new FlushedMark(group);
        this.atStart = read(group);
        this.isNeeded = Files.exists(marker(group));
    }

    /** The index of an entry that was flushed; {@link FlushedMark#NONE} if the log may never have had a mark. */
    static long read(Path group) throws IOException {
        long index = FlushedMark.read(group);
        if (index == FlushedMark.NONE && Files.exists(marker(group))) {
            throw new DamagedLogException(
                    FlushedMark.fileIn(group) + " is missing or damaged, so the Raft log may have lost its end");
        }
        return index;
    }

    private static Path marker(Path group) {
        return group.resolve("current").resolve("needs-mark");
    }

    /** Records that the log has flushed this entry. Has no effect after {@link #close}. */
    public synchronized void set(long index) throws IOException {
        if (closed || index < 0) {
            return;
        }
        mark.set(Math.max(index, atStart));
        if (!isNeeded) {
            mark.force();
            Files.write(marker(group), new byte[0]);
            DurableDirectory.force(group.resolve("current"));
            isNeeded = true;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        mark.close();
    }
}
