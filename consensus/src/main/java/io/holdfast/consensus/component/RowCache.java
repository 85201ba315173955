package io.holdfast.consensus.component;

import com.google.common.primitives.Bytes;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The decoded rows of one kind: those that are not on disk yet, and a few that were read last. Not thread-safe. */
public final class RowCache<K, V> {
    private static final int READ_BYTES_MAX = 64 << 10;
    private static final int ENTRY_BYTES = 100;
    private static final byte[] ABSENT = {};

    private final ComponentRows rows;
    private final byte kind;
    private final Codec<K, V> codec;
    private final Map<K, V> read = new LinkedHashMap<>(4, 0.75f, true);
    private Map<K, V> changed = new HashMap<>();

    /** Those of the checkpoint that is being written. */
    private Map<K, V> storing = Map.of();

    private long readBytes;
    private long changedBytes;
    private long storingBytes;

    /** An absent row and an empty one are the same. */
    public record Codec<K, V>(
            Function<K, byte[]> key, Decoder<V> decoder, Function<V, byte[]> encoder, ToIntFunction<V> heapBytes) {}

    public interface Decoder<V> {
        V decode(byte[] row) throws IOException;
    }

    public RowCache(ComponentRows rows, char kind, Codec<K, V> codec) {
        this.rows = rows;
        this.kind = (byte) kind;
        this.codec = codec;
    }

    /** The caller must not change the row. */
    public V get(K key) throws IOException {
        V row = unstored(key);
        if (row == null) {
            row = read.get(key);
        }
        if (row == null) {
            row = load(key);
            for (Iterator<V> oldest = read.values().iterator(); readBytes > READ_BYTES_MAX; oldest.remove()) {
                readBytes -= bytesOf(oldest.next());
            }
            read.put(key, row);
            readBytes += bytesOf(row);
        }
        return row;
    }

    /** The row, for a change before the next checkpoint. */
    public V change(K key) throws IOException {
        V row = changed.get(key);
        if (row == null) {
            row = storing.containsKey(key) ? storing.get(key) : takeRead(key);
            row = row == null ? load(key) : row;
            changed.put(key, row);
            changedBytes += bytesOf(row);
        }
        return row;
    }

    public void delete(K key) throws IOException {
        takeRead(key);
        V before = changed.put(key, codec.decoder.decode(ABSENT));
        changedBytes = Math.max(0, changedBytes - (before == null ? 0 : bytesOf(before))) + 2 * ENTRY_BYTES;
    }

    /** Counts memory by which a changed row has grown. */
    public void grown(int bytes) {
        changedBytes += bytes;
    }

    private @Nullable V unstored(K key) {
        V row = changed.get(key);
        return row == null ? storing.get(key) : row;
    }

    private @Nullable V takeRead(K key) {
        V row = read.remove(key);
        readBytes -= row == null ? 0 : bytesOf(row);
        return row;
    }

    private V load(K key) throws IOException {
        return codec.decoder.decode(Objects.requireNonNullElse(rows.get(rowKey(codec.key.apply(key))), ABSENT));
    }

    private byte[] rowKey(byte[] key) {
        return rows.key(1 + key.length).put(kind).put(key).array();
    }

    private int bytesOf(V row) {
        return ENTRY_BYTES + codec.heapBytes.applyAsInt(row);
    }

    /** The first rows with a prefix, from a key on. Some can be empty. Fewer than {@code max} are all that there are. */
    public NavigableMap<byte[], V> scan(byte[] prefix, byte[] from, int max) throws IOException {
        NavigableMap<byte[], V> found = new TreeMap<>(Arrays::compareUnsigned);
        rows.scan(rowKey(prefix), rowKey(from), (key, value) -> {
            found.put(Arrays.copyOfRange(key.array(), key.position() + 1, key.limit()), codec.decoder.decode(value));
            return found.size() < max;
        });
        byte[] last = found.size() < max ? null : found.lastKey();
        for (Map<K, V> newer : List.of(storing, changed)) {
            newer.forEach((key, row) -> {
                byte[] bytes = codec.key.apply(key);
                if (Bytes.indexOf(bytes, prefix) == 0
                        && Arrays.compareUnsigned(bytes, from) >= 0
                        && (last == null || Arrays.compareUnsigned(bytes, last) <= 0)) {
                    found.put(bytes, row);
                }
            });
        }
        return found;
    }

    public void store(Update checkpoint) {
        changed.forEach((key, row) -> {
            byte[] encoded = codec.encoder.apply(row);
            if (encoded.length == 0) {
                rows.delete(checkpoint, rowKey(codec.key.apply(key)));
            } else {
                rows.put(checkpoint, rowKey(codec.key.apply(key)), encoded);
            }
        });
        storing = changed;
        storingBytes = changedBytes;
        changed = new HashMap<>();
        changedBytes = 0;
    }

    public void checkpointStored() {
        storing = Map.of();
        storingBytes = 0;
    }

    public long changedBytes() {
        return changedBytes;
    }

    public long heapBytes() {
        return changedBytes + storingBytes + readBytes;
    }
}
