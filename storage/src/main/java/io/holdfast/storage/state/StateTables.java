package io.holdfast.storage.state;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DiskCalls;
import io.holdfast.storage.log.FailedWriteException;
import io.holdfast.storage.log.FlushedMark;
import io.holdfast.storage.log.ReadErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Rows of the node's replicas, in one RocksDB database per node. Keys start with the group id of the replica.
 *
 * <p>State that changes often is in memory, and is written here only in checkpoints. All rows of a checkpoint are in one atomic, flushed
 * {@link Update}. Between checkpoints, the Raft log is the write-ahead log. State that is too large for memory is written before the
 * checkpoint that makes it valid. Thread-safe. Nothing is cached.
 *
 * <p>Tables that have lost a flushed update do not open ({@link FlushedUpdates}).
 */
public final class StateTables implements Closeable {
    /** Each table is a column family. */
    public enum Table {
        /** The node itself: its identity and the cluster's first nodes. */
        NODE,
        /** The replicas of this node, with the first peers of their Raft groups. */
        REPLICAS,
        /** Key: group id. Value: checkpoint of the replica. */
        CHECKPOINTS,
        /** Key: group id, generation, component, and a key of the component. Value: a row of the component. */
        COMPONENTS;

        byte[] columnFamily() {
            return name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Larger tables would delay a start. The scrubber verifies them. */
    private static final long VERIFIED_AT_START_BYTES_MAX = 256L << 20;

    /** How RocksDB begins to describe it. A write or a flush can fail with the same error, and is no damage. */
    private static final Pattern FAILED_READ = Pattern.compile("While (pread|reading|open a file for random read)");

    private final Path directory;
    private final FlushedMark flushed;
    private final DatabaseOptions options;
    private final WriteOptions synced;
    private final WriteOptions unsynced;
    private final RocksDB db;
    private final Map<Table, ColumnFamilyHandle> families = new EnumMap<>(Table.class);
    private final List<ColumnFamilyHandle> handles;
    /** Closing frees native memory, so no thread may use the database at that time. */
    private final ReadWriteLock open = new ReentrantReadWriteLock();

    private boolean closed;

    private StateTables(Path directory, DatabaseOptions options, RocksDB db, List<ColumnFamilyHandle> handles) {
        this.directory = directory;
        this.flushed = new FlushedMark(directory);
        this.options = options;
        this.db = db;
        this.handles = handles;
        this.synced = new WriteOptions().setSync(true);
        this.unsynced = new WriteOptions();
        // Handle 0 is RocksDB's default family, unused.
        for (Table table : Table.values()) {
            families.put(table, handles.get(table.ordinal() + 1));
        }
    }

    /**
     * Opens the tables in a directory, which is created if it does not exist.
     *
     * @param nativeDirectory where the library of RocksDB is unpacked. Use the same at each start, so that killed processes leave only one
     *     copy
     * @throws DamagedLogException if something that was flushed is missing or unreadable
     */
    public static StateTables open(Path directory, Path nativeDirectory) throws IOException {
        Files.createDirectories(directory);
        loadLibrary(nativeDirectory);
        DatabaseOptions options = new DatabaseOptions();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        StateTables tables;
        try {
            FlushedUpdates.check(directory);
            RocksDB db = RocksDB.open(options.database(), directory.toString(), options.families(), handles);
            tables = new StateTables(directory, options, db, handles);
        } catch (RocksDBException e) {
            options.close();
            throw failed("open", directory, e);
        } catch (IOException e) {
            options.close();
            throw e;
        }
        try {
            tables.begin();
            return tables;
        } catch (IOException e) {
            tables.close();
            throw e;
        }
    }

    static void loadLibrary(Path nativeDirectory) throws IOException {
        Files.createDirectories(nativeDirectory);
        NativeLibraryLoader.getInstance().loadLibrary(nativeDirectory.toString());
        RocksDB.loadLibrary();
    }

    /**
     * Checks that tables which exist have their {@link FlushedMark}. For tables that a version with marks has opened before: it has flushed
     * the mark before its first update.
     *
     * @throws DamagedLogException if they lack it, so that a loss of their last updates would go unnoticed
     */
    public static void checkMarked(Path directory) throws IOException {
        if (Files.exists(directory.resolve("CURRENT")) && FlushedMark.read(directory) == FlushedMark.NONE) {
            throw damaged(directory, "the file 'flushed' is missing or damaged");
        }
    }

    private void begin() throws IOException {
        if (db.getLiveFilesMetaData().stream().mapToLong(LiveFileMetaData::size).sum() <= VERIFIED_AT_START_BYTES_MAX) {
            verify();
        }
        flushed.set(db.getLatestSequenceNumber()); // RocksDB has flushed what it recovered
        flushed.force();
    }

    /**
     * Reads all files of the tables, and compares them with their checksums.
     *
     * @throws DamagedLogException if one does not match
     */
    public void verify() throws IOException {
        open.readLock().lock();
        try {
            checkOpen();
            db.verifyChecksum();
        } catch (RocksDBException e) {
            throw failed("verify", directory, e);
        } finally {
            open.readLock().unlock();
        }
    }

    public byte @Nullable [] get(Table table, byte[] key) throws IOException {
        open.readLock().lock();
        try {
            checkOpen();
            return db.get(family(table), key);
        } catch (RocksDBException e) {
            throw failed("read", directory, e);
        } finally {
            open.readLock().unlock();
        }
    }

    /** Calls back for every row whose key starts with the prefix, in key order. */
    public void scan(Table table, byte[] prefix, BiConsumer<byte[], byte[]> row) throws IOException {
        scan(table, prefix, prefix, (key, value) -> {
            row.accept(key, value);
            return true;
        });
    }

    /** Gets the rows of a scan. */
    public interface Visitor {
        /** Gets a row. Returns false to end the scan. */
        boolean visit(byte[] key, byte[] value) throws IOException;
    }

    /** Calls back for the rows whose keys start with the prefix, in key order. Starts at {@code from}, or at the next key. */
    public void scan(Table table, byte[] prefix, byte[] from, Visitor visitor) throws IOException {
        try (ReadOptions now = new ReadOptions()) {
            scan(table, prefix, from, now, visitor);
        }
    }

    private void scan(Table table, byte[] prefix, byte[] from, ReadOptions how, Visitor visitor) throws IOException {
        open.readLock().lock();
        try {
            checkOpen();
            try (RocksIterator rows = db.newIterator(family(table), how)) {
                rows.seek(from);
                while (rows.isValid() && startsWith(rows.key(), prefix) && visitor.visit(rows.key(), rows.value())) {
                    rows.next();
                }
                rows.status();
            }
        } catch (RocksDBException e) {
            throw failed("scan", directory, e);
        } finally {
            open.readLock().unlock();
        }
    }

    /** The tables as they are now. Later changes do not affect the view. */
    public View view() throws IOException {
        open.readLock().lock();
        try {
            checkOpen();
            return new View(db.getSnapshot());
        } finally {
            open.readLock().unlock();
        }
    }

    /** The tables as they were at one time. Disk space is not freed until the view is closed. */
    public final class View implements Closeable {
        private final Snapshot snapshot;

        private View(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        /** Calls back for the rows whose keys start with the prefix, in key order. */
        public void scan(Table table, byte[] prefix, Visitor visitor) throws IOException {
            try (ReadOptions then = new ReadOptions().setSnapshot(snapshot)) {
                StateTables.this.scan(table, prefix, prefix, then, visitor);
            }
        }

        @Override
        public void close() {
            open.readLock().lock();
            try {
                if (!closed) {
                    db.releaseSnapshot(snapshot);
                }
            } finally {
                open.readLock().unlock();
            }
        }
    }

    /** Changes that take effect together or not at all. Not thread-safe. */
    public static final class Update {
        private interface Step {
            void addTo(WriteBatch batch, StateTables tables) throws RocksDBException;
        }

        private final List<Step> steps = new ArrayList<>();

        public Update put(Table table, byte[] key, byte[] value) {
            steps.add((batch, tables) -> batch.put(tables.family(table), key, value));
            return this;
        }

        public Update delete(Table table, byte[] key) {
            steps.add((batch, tables) -> batch.delete(tables.family(table), key));
            return this;
        }

        /** Deletes every row whose key starts with the prefix, which must not consist of 0xFF only. */
        public Update deletePrefix(Table table, byte[] prefix) {
            byte[] end = prefix.clone();
            int last = end.length - 1;
            while (end[last] == (byte) 0xFF) {
                end[last--] = 0;
            }
            end[last]++;
            steps.add((batch, tables) -> batch.deleteRange(tables.family(table), prefix, end));
            return this;
        }
    }

    /** Applies the update, which is on disk when this returns. */
    public void write(Update update) throws IOException {
        write(update, synced);
    }

    /**
     * Applies an update of {@link Table#COMPONENTS}, which is on disk after a later {@link #write} has returned. A crash before that may
     * undo it.
     */
    public void writeAhead(Update update) throws IOException {
        write(update, unsynced);
    }

    private void write(Update update, WriteOptions how) throws IOException {
        open.readLock().lock();
        try (WriteBatch batch = new WriteBatch()) {
            checkOpen();
            for (Update.Step step : update.steps) {
                step.addTo(batch, this);
            }
            long before = db.getLatestSequenceNumber();
            DiskCalls.run(directory, () -> db.write(how, batch));
            if (how.sync()) { // not the latest number, which may belong to a later update that is not flushed
                mark(before + batch.count());
            }
        } catch (RocksDBException e) {
            throw new FailedWriteException(
                    String.valueOf(failed("write", directory, e).getMessage()), e);
        } finally {
            open.readLock().unlock();
        }
    }

    private void mark(long update) throws FailedWriteException {
        try {
            flushed.set(update);
        } catch (IOException e) {
            throw new FailedWriteException("cannot write the state tables in " + directory + ": " + e.getMessage(), e);
        }
    }

    private ColumnFamilyHandle family(Table table) {
        ColumnFamilyHandle handle = families.get(table);
        if (handle == null) {
            throw new IllegalStateException("no column family for " + table);
        }
        return handle;
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the state tables are closed");
        }
    }

    static IOException failed(String what, Path directory, RocksDBException e) {
        String message = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        // RocksDB has no codes of their own for a file, or a table in the manifest, that is gone.
        boolean isDamage = (status != null && status.getCode() == Status.Code.Corruption)
                || (ReadErrors.isOfTheDisk(e) && FAILED_READ.matcher(message).find())
                || message.contains("No such file")
                || message.contains("Column family not found");
        return isDamage
                ? damaged(directory, message)
                : new IOException("cannot " + what + " the state tables in " + directory + ": " + message, e);
    }

    static DamagedLogException damaged(Path directory, String what) {
        return new DamagedLogException("the state tables in " + directory + " are damaged (" + what
                + "), so this node may have forgotten records. Stop it, and run 'holdfast node repair "
                + directory.getParent() + "'");
    }

    /** For a file of the tables that RocksDB has not read itself. */
    static IOException unreadable(Path directory, Path file, IOException failure) {
        IOException translated = ReadErrors.of(file, failure);
        return translated instanceof DamagedLogException && !(failure instanceof DamagedLogException)
                ? damaged(directory, String.valueOf(translated.getMessage()))
                : failure;
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    @Override
    public void close() {
        open.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            handles.forEach(ColumnFamilyHandle::close);
            db.close();
            synced.close();
            unsynced.close();
            options.close();
            flushed.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            open.writeLock().unlock();
        }
    }
}
