package io.holdfast.storage.state;

import io.holdfast.storage.state.StateTables.Table;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.WALRecoveryMode;

/**
 * How RocksDB stores the {@link StateTables}. These are native objects, which the database uses until it is closed. Outside
 * the heap, it has one cache, two write buffers for each table, and the tops of the indexes of its open files.
 */
final class DatabaseOptions implements AutoCloseable {
    private static final long WRITE_BUFFER_BYTES = 4L << 20;
    /** For the table that every Raft entry may write to, not only checkpoints. */
    private static final long LARGE_WRITE_BUFFER_BYTES = 16L << 20;

    private static final long TOTAL_WAL_BYTES = 64L << 20;
    private static final long BYTES_PER_SYNC = 1L << 20;
    private static final long CACHE_BYTES = 32L << 20;
    private static final double BLOOM_BITS_PER_KEY = 10;

    private final DBOptions database = new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setParanoidChecks(true)
            // Ends at the first unreadable update. FlushedUpdates checks that none after it was flushed.
            .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
            // All tables end with the same update, so that one number says where the write-ahead log must begin.
            .setAtomicFlush(true)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxBackgroundJobs(2)
            .setBytesPerSync(BYTES_PER_SYNC) // one large flush would delay those of the journal
            .setMaxOpenFiles(64)
            // With the default of 64 shards, two files of one shard would close each other at every read.
            .setTableCacheNumshardbits(0)
            .setMaxTotalWalSize(TOTAL_WAL_BYTES);
    private final LRUCache cache = new LRUCache(CACHE_BYTES);
    private final ColumnFamilyOptions family = new ColumnFamilyOptions()
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(cache));
    private final BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final ColumnFamilyOptions largeFamily = new ColumnFamilyOptions()
            .setWriteBufferSize(LARGE_WRITE_BUFFER_BYTES)
            .setTableFormatConfig(new BlockBasedTableConfig()
                    .setBlockCache(cache)
                    .setFilterPolicy(filter)
                    // Indexes and filters in small parts, which share the cache. Whole ones have megabytes for each
                    // open file.
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true));

    DBOptions database() {
        return database;
    }

    /** The column families: RocksDB's default one, which is not used, and then one for each table. */
    List<ColumnFamilyDescriptor> families() {
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family));
        for (Table table : Table.values()) {
            families.add(
                    new ColumnFamilyDescriptor(table.columnFamily(), table == Table.COMPONENTS ? largeFamily : family));
        }
        return families;
    }

    @Override
    public void close() {
        family.close();
        largeFamily.close();
        filter.close();
        cache.close();
        database.close();
    }
}
