package io.holdfast.chaos.environment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Faults of a node's disk and clock. The library faults.c is loaded into the process of the node before libc. It keeps a journal of
 * unflushed writes for {@link LostWrites}.
 */
final class FaultyDisk {
    private static final int CONTROLS = 10;
    private static final int CLOCK_NANOS = 0;
    private static final int SYNC_MICROS = 1;
    private static final int SYNC_ERRNO = 2;
    private static final int FAILED_SYNCS = 3;
    private static final int UNREADABLE_INODE = 5;
    private static final int UNREADABLE_FROM = 6;
    private static final int UNREADABLE_TO = 7;
    private static final int FAILED_READS = 8;
    private static final int HANGS = 9;
    private static final int SECTOR_BYTES = 4096;
    private static final int EIO = 5;
    private static final String CONTROL_VARIABLE = "FAULTS_CONTROL";

    private final Path library;
    private final Path data;
    private final Path control;
    private final Path journal;

    /**
     * @param library from {@link #compile}
     * @param node the node's folder
     */
    FaultyDisk(Path library, Path node, Path data) throws IOException {
        this.library = library;
        Files.createDirectories(data);
        this.data = data.toRealPath();
        Path folder = node.toRealPath();
        control = folder.resolve("faults.control");
        journal = folder.resolve("faults.journal");
        Files.createDirectories(journal);
        Files.write(control, new byte[CONTROLS * Long.BYTES]);
    }

    /** Compiles the library. */
    static Path compile(Path folder) throws IOException {
        return NativeCode.compile(folder, "faults.c", "libholdfast-faults.so", "-shared", "-fPIC", "-ldl", "-lpthread");
    }

    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAULTS_DIR",
                data.toString(),
                "FAULTS_JOURNAL",
                journal.toString(),
                CONTROL_VARIABLE,
                control.toString());
    }

    void moveClock(long nanos) throws IOException {
        set(CLOCK_NANOS, nanos);
    }

    void slowSyncs(long micros) throws IOException {
        set(SYNC_MICROS, micros);
    }

    void hang(boolean on) throws IOException {
        set(HANGS, on ? 1 : 0);
    }

    void failSyncs(boolean on) throws IOException {
        set(SYNC_ERRNO, on ? EIO : 0);
    }

    /** Makes flushes of this process fail, or succeed again. Only for a process that runs with the library. */
    static void failSyncsOfThisProcess(boolean on) throws IOException {
        set(Path.of(System.getenv(CONTROL_VARIABLE)), SYNC_ERRNO, on ? EIO : 0);
    }

    /** Replaces an earlier unreadable sector. */
    void failReads(Path file, long position) throws IOException {
        set(UNREADABLE_INODE, 0);
        Path link = control.resolveSibling("faults.unreadable");
        Files.deleteIfExists(link);
        Files.createLink(link, file); // no other file gets the inode if the node deletes this one
        long from = position / SECTOR_BYTES * SECTOR_BYTES;
        set(UNREADABLE_FROM, from);
        set(UNREADABLE_TO, from + SECTOR_BYTES);
        set(UNREADABLE_INODE, (Long) Files.getAttribute(link, "unix:ino"));
    }

    long failedReads() throws IOException {
        return get(FAILED_READS);
    }

    long failedSyncs() throws IOException {
        return get(FAILED_SYNCS);
    }

    private long get(int which) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(control))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(which * Long.BYTES);
    }

    private void set(int which, long value) throws IOException {
        set(control, which, value);
    }

    private static void set(Path control, int which, long value) throws IOException {
        try (FileChannel channel = FileChannel.open(control, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            channel.write(bytes.putLong(0, value), (long) which * Long.BYTES);
        }
    }

    /** Undoes all unflushed writes of a dead process, and empties the journal. */
    int lose(long tornBy) throws IOException {
        return LostWrites.undo(journal, data, tornBy);
    }

    /** Empties the journal after the data was deleted. */
    void forget() throws IOException {
        WriteJournal.clear(journal);
    }
}
