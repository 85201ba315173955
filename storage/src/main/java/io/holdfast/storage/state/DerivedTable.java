package io.holdfast.storage.state;

import io.holdfast.storage.log.OwnFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Sorted rows that can be computed again, in a RocksDB database of their own. It has no write-ahead log: a crash undoes the latest updates,
 * each as a whole. After any {@link #failure}, its owner deletes it. It takes about 48 MiB outside the heap. Thread-safe.
 */
public final class DerivedTable implements Closeable {
    private static final Pattern FILES =
            Pattern.compile("IDENTITY|LOCK|LOG(\\.old\\.\\d+)?|(MANIFEST|OPTIONS)-\\d+.*|\\d+\\.(sst|log|dbtmp).*");
    private static final long WRITE_BUFFER_BYTES = 8L << 20;
    private static final long CACHE_BYTES = 32L << 20;
    /** Smaller files, so that the index of one file takes a small part of the cache. */
    private static final long FILE_BYTES = 16L << 20;

    private static final long RECLAIMED_BYTES_MIN = 4L << 20;

    private final Path directory;
    private final LRUCache cache = new LRUCache(CACHE_BYTES, 2);
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxBackgroundJobs(2)
            .setMaxOpenFiles(64)
            .setTableCacheNumshardbits(0) // see DatabaseOptions
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setTargetFileSizeBase(FILE_BYTES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setTableFormatConfig(
                    new BlockBasedTableConfig().setBlockCache(cache).setCacheIndexAndFilterBlocks(true));
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final CompactRangeOptions reclaiming = new CompactRangeOptions();
    private final RocksDB db;
    /** Closing frees native memory, so no thread may use the database at that time. */
    private final ReadWriteLock open = new ReentrantReadWriteLock();

    private boolean closed;
    private volatile @Nullable String failure;

    private DerivedTable(Path directory) throws IOException {
        this.directory = directory;
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            closeOptions();
            throw failed(e);
        }
    }

    /** Opens the table in a directory, which is created if it does not exist. */
    public static DerivedTable open(Path directory) throws IOException {
        Files.createDirectories(directory);
        RocksDB.loadLibrary();
        return new DerivedTable(directory);
    }

    /** Deletes a table that is not open. */
    public static void delete(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        // Without this file, the others are never opened as a table that lacks some rows.
        Files.deleteIfExists(directory.resolve("CURRENT"));
        OwnFiles.delete(directory, FILES);
        OwnFiles.deleteIfEmpty(directory);
    }

    /** Why a read or write has failed; null if none has. */
    public @Nullable String failure() {
        return failure;
    }

    /** Changes that take effect together or not at all. Not thread-safe. */
    public static final class Update {
        private interface Step {
            void addTo(WriteBatch batch) throws RocksDBException;
        }

        private final List<Step> steps = new ArrayList<>();

        public Update put(byte[] key, byte[] value) {
            steps.add(batch -> batch.put(key, value));
            return this;
        }
    }

    public void write(Update update) throws IOException {
        lockOpen();
        try (WriteBatch batch = new WriteBatch()) {
            for (Update.Step step : update.steps) {
                step.addTo(batch);
            }
            db.write(unlogged, batch);
        } catch (RocksDBException e) {
            throw failed(e);
        } finally {
            open.readLock().unlock();
        }
    }

    /** Deletes the rows whose keys start with the prefix, all at once. If they are many, this returns when their disk space is free. */
    public void deletePrefix(byte[] prefix) throws IOException {
        try (Cursor rows = cursor(prefix)) {
            if (!rows.seek(prefix)) {
                return;
            }
        }
        byte[] end = after(prefix);
        lockOpen();
        try (Slice first = new Slice(prefix);
                Slice last = new Slice(end)) {
            long bytes =
                    db.getApproximateSizes(List.of(new Range(first, last)), SizeApproximationFlag.INCLUDE_FILES)[0];
            db.deleteRange(unlogged, prefix, end);
            if (bytes >= RECLAIMED_BYTES_MIN) {
                db.compactRange(db.getDefaultColumnFamily(), prefix, end, reclaiming);
            }
        } catch (RocksDBException e) {
            throw failed(e);
        } finally {
            open.readLock().unlock();
        }
    }

    /** The first key after all that start with the prefix, which must not consist of 0xFF only. */
    public static byte[] after(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xFF) {
            last--;
        }
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
    }

    /** The rows whose keys start with the prefix, as they are now. The same thread must close the cursor soon. */
    public Cursor cursor(byte[] prefix) throws IOException {
        lockOpen();
        return new Cursor(prefix);
    }

    /** A position among rows that later updates do not change. */
    public final class Cursor implements AutoCloseable {
        private final List<Slice> bounds = new ArrayList<>();
        private final ReadOptions how = new ReadOptions();
        private final RocksIterator rows;

        private Cursor(byte[] prefix) {
            if (prefix.length > 0) {
                bounds.addAll(List.of(new Slice(prefix), new Slice(after(prefix))));
                how.setIterateLowerBound(bounds.get(0)).setIterateUpperBound(bounds.get(1));
            }
            rows = db.newIterator(how);
        }

        /** Moves to the first row at or after the key. Returns whether there is one. */
        public boolean seek(byte[] key) throws IOException {
            rows.seek(key);
            return isAtRow();
        }

        /** Moves to the last row at or before the key. Returns whether there is one. */
        public boolean seekBack(byte[] key) throws IOException {
            rows.seekForPrev(key);
            return isAtRow();
        }

        private boolean isAtRow() throws IOException {
            try {
                rows.status();
                return rows.isValid();
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }

        public byte[] key() {
            return rows.key();
        }

        public byte[] value() {
            return rows.value();
        }

        @Override
        public void close() {
            rows.close();
            how.close();
            bounds.forEach(Slice::close);
            open.readLock().unlock();
        }
    }

    private void lockOpen() throws IOException {
        open.readLock().lock();
        if (closed || failure != null) {
            open.readLock().unlock();
            throw new IOException("the table in " + directory + " is closed");
        }
    }

    private IOException failed(RocksDBException e) {
        String message = "cannot use the table in " + directory + ": " + e.getMessage();
        failure = message;
        return new IOException(message, e);
    }

    /** Makes {@link #deletePrefix} fail instead of waiting for disk space to be freed. Call it before {@link #close}. */
    public void cancelReclaiming() {
        open.readLock().lock();
        try {
            if (!closed) {
                reclaiming.setCanceled(true);
            }
        } finally {
            open.readLock().unlock();
        }
    }

    /** Writes the updates to disk. */
    @Override
    public void close() {
        open.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                db.close();
                closeOptions();
            }
        } finally {
            open.writeLock().unlock();
        }
    }

    private void closeOptions() {
        List.<AbstractNativeReference>of(reclaiming, unlogged, options, cache).forEach(AbstractNativeReference::close);
    }
}
