package io.holdfast.storage.state;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.FlushedMark;
import io.holdfast.storage.log.ReadErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;

/**
 * Copies what is readable of damaged {@link StateTables}: the tables as they were after some earlier update. Nothing tells which updates are
 * lost. If a table file or the manifest is damaged, no such state is left, and the copy does not open either.
 */
public final class StateSalvage {
    private static final int SECTOR_BYTES = 4096;

    private StateSalvage() {}

    /**
     * Opens the copy. Changes nothing in the damaged tables.
     *
     * @param copy a folder that does not exist
     * @throws DamagedLogException if nothing can be saved
     */
    public static StateTables open(Path damaged, Path copy, Path nativeDirectory) throws IOException {
        StateTables.loadLibrary(nativeDirectory);
        DurableDirectory.create(copy);
        TreeSet<String> manifests = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(damaged, "{CURRENT,MANIFEST-*,*.log,*.sst}")) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                copyReadable(file, copy.resolve(name));
                if (name.startsWith("MANIFEST-")) {
                    manifests.add(name);
                }
            }
        }
        if (manifests.isEmpty()) {
            throw StateTables.damaged(damaged, "the file MANIFEST is missing");
        }
        if (manifests.size() == 1) { // there are two only while RocksDB replaces one
            Files.writeString(copy.resolve("CURRENT"), manifests.first() + "\n", CREATE, TRUNCATE_EXISTING, SYNC);
        }
        dropLogsAfterGap(copy);
        try (FlushedMark mark = new FlushedMark(copy)) {
            mark.set(0);
        }
        return StateTables.open(copy, nativeDirectory);
    }

    private static void copyReadable(Path file, Path copy) throws IOException {
        try (FileChannel to = FileChannel.open(copy, CREATE_NEW, WRITE)) {
            ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
            try (FileChannel from = FileChannel.open(file)) {
                while (read(from, sector.clear())) {
                    for (sector.flip(); sector.hasRemaining(); ) {
                        to.write(sector);
                    }
                }
            }
            to.force(true);
        }
    }

    /** Returns false at the end of the file, and at an unreadable sector. */
    private static boolean read(FileChannel from, ByteBuffer into) throws IOException {
        try {
            return from.read(into) >= 0;
        } catch (IOException e) {
            if (ReadErrors.isDamage(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Updates after a lost one would make a state that never was. */
    private static void dropLogsAfterGap(Path copy) throws IOException {
        try {
            if (FlushedUpdates.firstLogged(copy) <= FlushedUpdates.lastInTables(copy) + 1) {
                return;
            }
        } catch (RocksDBException e) {
            throw StateTables.failed("open", copy, e);
        }
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(copy, "*.log")) {
            for (Path log : logs) {
                Files.delete(log);
            }
        }
    }
}
