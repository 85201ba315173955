package io.holdfast.consensus.transaction.coordinator;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The idle ids of a {@link TransactionTable} that are only on disk, and the number of all ids of each user. Not thread-safe. */
final class ArchivedIds {
    /** The keys of these rows begin with this byte or a higher one. UTF-8 has none of them, so they follow the ids that a start loads. */
    static final int FIRST_KEY_BYTE = 0xFD;

    private static final int ROW_HEAP_BYTES = 400;
    private static final byte[] NONE = {};

    private final RowCache<String, AtomicLong> counts;
    /** In UTF-16, the keys have the order of Java's strings. */
    private final RowCache<String, TransactionalIdRow.Builder> byName;
    /** The values are the names. */
    private final RowCache<Use, StringBuilder> byUse;

    private final List<RowCache<?, ?>> caches;

    /** No id was used earlier. It only saves reads. */
    private long earliestMs;

    private record Use(long ms, long producerId) {
        static Use of(TransactionalIdRow row) {
            return new Use(row.getUseMs(), row.getCurrent().getProducerId());
        }

        byte[] key() {
            return Bytes.concat(Longs.toByteArray(ms), Longs.toByteArray(producerId));
        }
    }

    ArchivedIds(ComponentRows rows) {
        counts = new RowCache<>(
                rows,
                (char) FIRST_KEY_BYTE,
                new RowCache.Codec<>(
                        user -> user.getBytes(UTF_8),
                        row -> new AtomicLong(row.length == 0 ? 0 : Longs.fromByteArray(row)),
                        count -> count.get() == 0 ? NONE : Longs.toByteArray(count.get()),
                        count -> Long.BYTES));
        byName = new RowCache<>(
                rows,
                (char) (FIRST_KEY_BYTE + 1),
                new RowCache.Codec<>(
                        name -> name.getBytes(UTF_16BE),
                        row -> TransactionalIdRow.newBuilder().mergeFrom(row),
                        row -> row.build().toByteArray(),
                        row -> ROW_HEAP_BYTES));
        byUse = new RowCache<>(
                rows,
                (char) (FIRST_KEY_BYTE + 2),
                new RowCache.Codec<>(
                        Use::key,
                        row -> new StringBuilder(new String(row, UTF_8)),
                        name -> name.toString().getBytes(UTF_8),
                        StringBuilder::capacity));
        caches = List.of(counts, byName, byUse);
    }

    @Nullable
    TransactionalIdRow get(String name) throws IOException {
        TransactionalIdRow.Builder row = byName.get(name);
        return row.hasCurrent() ? row.build() : null;
    }

    void add(TransactionalIdRow row) throws IOException {
        byName.change(row.getId()).mergeFrom(row);
        byUse.change(Use.of(row)).append(row.getId());
        byUse.grown(3 * row.getId().length());
        earliestMs = Math.min(earliestMs, row.getUseMs());
    }

    /** Returns the row, or null if there is none. */
    @Nullable
    TransactionalIdRow remove(String name) throws IOException {
        TransactionalIdRow row = get(name);
        if (row != null) {
            byName.delete(name);
            byUse.delete(Use.of(row));
        }
        return row;
    }

    /** Removes ids whose last use was before a time, the oldest first, and returns them. */
    List<TransactionalIdRow> removeUsedBefore(long beforeMs, int max) throws IOException {
        List<TransactionalIdRow> removed = new ArrayList<>();
        if (earliestMs >= beforeMs) {
            return removed;
        }
        for (StringBuilder name : first(byUse, Longs.toByteArray(earliestMs), max, row -> !row.isEmpty())) {
            TransactionalIdRow row = byName.get(name.toString()).build();
            earliestMs = row.getUseMs();
            if (earliestMs >= beforeMs) {
                break;
            }
            remove(row.getId());
            removed.add(row);
        }
        return removed;
    }

    /** The first ids after a name. */
    List<TransactionalIdRow> after(String name, int max) throws IOException {
        return first(byName, following(name.getBytes(UTF_16BE)), max, TransactionalIdRow.Builder::hasCurrent).stream()
                .map(TransactionalIdRow.Builder::build)
                .toList();
    }

    /** Skips the deleted rows that wait for a checkpoint, so that all replicas find the same ones. */
    private static <V> List<V> first(RowCache<?, V> cache, byte[] from, int max, Predicate<V> exists)
            throws IOException {
        List<V> found = new ArrayList<>();
        byte[] next = from;
        while (found.size() < max) {
            NavigableMap<byte[], V> rows = cache.scan(NONE, next, max);
            rows.values().stream().filter(exists).limit(max - found.size()).forEach(found::add);
            if (rows.size() < max) {
                break;
            }
            next = following(rows.lastKey());
        }
        return found;
    }

    private static byte[] following(byte[] key) {
        return Bytes.concat(key, new byte[1]);
    }

    long idsOf(String user) throws IOException {
        return counts.get(user).get();
    }

    /** An id from below feature level 5 has no user, and does not count. */
    void count(String user, int change) throws IOException {
        if (!user.isEmpty()) {
            counts.change(user).addAndGet(change);
        }
    }

    void store(Update checkpoint) {
        caches.forEach(cache -> cache.store(checkpoint));
    }

    void checkpointStored() {
        caches.forEach(RowCache::checkpointStored);
    }

    long changedBytes() {
        return caches.stream().mapToLong(RowCache::changedBytes).sum();
    }

    long heapBytes() {
        return caches.stream().mapToLong(RowCache::heapBytes).sum();
    }
}
