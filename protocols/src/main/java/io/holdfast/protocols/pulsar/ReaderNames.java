package io.holdfast.protocols.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.common.api.proto.ServerError;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one node that are not durable. A seek makes the client subscribe again, so its target waits here, as does that of a {@link SoughtBatch}. Any thread. */
final class ReaderNames {
    private static final int SEEKS_MAX = 10_000;
    private static final Duration SEEK_LIFE = Duration.ofMinutes(5);

    private final Set<HashCode> connected = ConcurrentHashMap.newKeySet();
    private final Cache<HashCode, Start> seeks = CacheBuilder.newBuilder()
            .maximumSize(SEEKS_MAX)
            .expireAfterWrite(SEEK_LIFE)
            .build();

    /** For the other methods. Each user has names of its own. */
    static HashCode key(RequestContext context, TopicPartition partition, String name) {
        return Hashing.sha256()
                .hashString(
                        partition.getTopicId() + " " + partition.getPartition() + " " + context.principal() + "\n"
                                + name,
                        UTF_8);
    }

    /** Returns the {@link #key}. */
    HashCode claim(RequestContext context, TopicPartition partition, String subscription) {
        HashCode key = key(context, partition, subscription);
        if (!connected.add(key)) {
            throw new PulsarError(
                    ServerError.ConsumerBusy, "use another name: a subscription that is not durable has one consumer");
        }
        return key;
    }

    void release(HashCode key) {
        connected.remove(key);
    }

    void rememberSeek(HashCode key, Start target) {
        seeks.put(key, target);
    }

    @Nullable
    Start seek(HashCode key) {
        return seeks.getIfPresent(key);
    }

    void forgetSeek(HashCode key) {
        seeks.invalidate(key);
    }
}
