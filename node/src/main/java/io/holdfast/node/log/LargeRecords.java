package io.holdfast.node.log;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Striped;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Remembers which reads have begun with a large record. If it is compressed, or a search finds it, only the read shows its size. Without this
 * class, each of a thousand followers would read it just to learn that it has to wait. Any thread.
 */
final class LargeRecords {
    private static final int LARGE_BYTES = 256 << 10;

    private final NodeContext node;
    private final Striped<Lock> locks = Striped.lock(64);
    private final Cache<Object, Integer> sizes = CacheBuilder.newBuilder()
            .maximumSize(256)
            .expireAfterWrite(Duration.ofSeconds(10))
            .build();

    LargeRecords(NodeContext node) {
        this.node = node;
    }

    /**
     * Runs a read, and gets the memory for its first record, which may exceed the grant.
     *
     * @param start equal for reads of the partition that begin with the same record
     * @throws io.holdfast.consensus.Refusal as {@link MemoryGrant#need}
     */
    <R> R read(
            GroupId group,
            Object start,
            MemoryGrant grant,
            Supplier<R> read,
            Function<R, List<StoredRecord>> recordsOf) {
        Object key = List.of(group, start);
        TopicRow topic = node.state().image().topic(group.topicId());
        if (topic == null
                || topic.getConfig().getMaxMessageBytes()
                        <= node.config().limits().batchBytesMax()) {
            return readOnce(key, grant, read, recordsOf);
        }
        Lock lock = locks.get(key); // or else all threads could hold the largest record before the first knows its size
        lock.lock();
        try {
            return readOnce(key, grant, read, recordsOf);
        } finally {
            lock.unlock();
        }
    }

    private <R> R readOnce(Object key, MemoryGrant grant, Supplier<R> read, Function<R, List<StoredRecord>> recordsOf) {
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
