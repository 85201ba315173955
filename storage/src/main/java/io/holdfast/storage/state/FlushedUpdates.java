package io.holdfast.storage.state;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.FlushedMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Checks, before the database is opened for writing, that it still has every update that was flushed. It changes none of its files.
 *
 * <p>RocksDB takes anything unreadable in its write-ahead log, and an early end of its manifest, for a write that a power failure
 * interrupted, and continues without the rest. It numbers its updates, and a {@link FlushedMark} has the number of the last flushed one.
 * So what may be missing can be told from what must not be.
 */
final class FlushedUpdates {
    /** A write-ahead log begins with the header of a record. The number of its first update follows, little-endian. */
    private static final int FIRST_NUMBER_AT = 7;

    private FlushedUpdates() {}

    /** @throws DamagedLogException if an update is missing that was flushed */
    static void check(Path directory) throws IOException, RocksDBException {
        long flushed = FlushedMark.read(directory);
        if (flushed == FlushedMark.NONE) {
            try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
                for (Path log : logs) {
                    new UnmarkedLog(directory, log).check();
                }
            }
            return;
        }
        if (!Files.exists(directory.resolve("CURRENT"))) {
            throw StateTables.damaged(directory, "the file CURRENT is missing");
        }
        long last = lastUpdate(directory, directory);
        if (last < flushed) {
            throw StateTables.damaged(
                    directory, files(directory) + " end with update " + last + ", but " + flushed + " was flushed");
        }
        long inTables = lastInTables(directory);
        long firstLogged = firstLogged(directory);
        // A higher number was never flushed, and may be the remains of an interrupted write.
        if (firstLogged > inTables + 1 && firstLogged <= flushed) {
            throw StateTables.damaged(
                    directory, files(directory) + " lack the updates " + (inTables + 1) + " to " + (firstLogged - 1));
        }
    }

    /** The files that can lose updates without an error of RocksDB. */
    private static String files(Path directory) throws IOException {
        Set<String> names = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{*.log,MANIFEST-*}")) {
            files.forEach(file -> names.add(file.getFileName().toString()));
        }
        return "the files " + names;
    }

    /** The number of the last update that the tables have without their write-ahead logs. */
    static long lastInTables(Path directory) throws IOException, RocksDBException {
        Path noLogs = Files.createDirectories(directory.resolve("empty"));
        long last = lastUpdate(directory, noLogs);
        Files.delete(noLogs);
        return last;
    }

    /** The number of the last update that the tables have, together with the write-ahead logs in a folder. */
    private static long lastUpdate(Path directory, Path logs) throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DatabaseOptions options = new DatabaseOptions();
                RocksDB db = RocksDB.openReadOnly(
                        options.database().setWalDir(logs.toString()),
                        directory.toString(),
                        options.families(),
                        handles)) {
            handles.forEach(ColumnFamilyHandle::close);
            return db.getLatestSequenceNumber();
        }
    }

    /** The number of the first update in any write-ahead log; {@code Long.MAX_VALUE} if they are empty. */
    static long firstLogged(Path directory) throws IOException {
        long first = Long.MAX_VALUE;
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
            for (Path log : logs) {
                try (InputStream in = Files.newInputStream(log)) {
                    ByteBuffer start = ByteBuffer.wrap(in.readNBytes(FIRST_NUMBER_AT + Long.BYTES));
                    if (start.limit() == FIRST_NUMBER_AT + Long.BYTES) {
                        first = Math.min(
                                first, start.order(ByteOrder.LITTLE_ENDIAN).getLong(FIRST_NUMBER_AT));
                    }
                } catch (IOException e) {
                    throw StateTables.unreadable(directory, log, e);
                }
            }
        }
        return first;
    }
}
