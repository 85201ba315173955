package io.holdfast.node.log;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.node.response.Grant;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Remembers which reads have begun with a large record. If it is compressed, or a search finds it, only the read shows its size. Without this
 * class, each of a thousand followers would read it just to learn that it has to wait. Any thread.
 */
final class LargeRecords {
    private static final int LARGE_BYTES = 256 << 10;

    private final Cache<Object, Integer> sizes = CacheBuilder.newBuilder()
            .maximumSize(256)
            .expireAfterWrite(Duration.ofSeconds(10))
            .build();

    /**
     * Runs a read, and gets the memory for its first record, which may exceed the grant.
     *
     * @param key equal for reads that begin with the same record
     * @throws io.holdfast.consensus.Refusal as {@link Grant#need}
     */
    <R> R read(Object key, Grant grant, Supplier<R> read, Function<R, List<StoredRecord>> recordsOf) {
        Integer known = sizes.getIfPresent(key);
        if (known != null) {
            grant.need(known);
        }
        R response = read.get();
        List<StoredRecord> records = recordsOf.apply(response);
        int bytes = records.isEmpty() ? 0 : records.get(0).getSerializedSize();
        if (bytes >= LARGE_BYTES) {
            sizes.put(key, bytes);
        }
        grant.need(bytes);
        return response;
    }
}
