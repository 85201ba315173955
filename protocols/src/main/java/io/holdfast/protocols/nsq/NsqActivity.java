package io.holdfast.protocols.nsq;

import com.google.common.cache.CacheBuilder;
import io.holdfast.node.gateway.OpenConnections;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.record.WallClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What the clients of NSQ do at this node. As in nsqd, the counters begin at 0 when the node starts. Any thread. */
public final class NsqActivity {
    private static final int COUNTERS_MAX = 30_000;

    enum Kind {
        /** Of a topic. */
        PUBLISHED_BYTES,
        /** Of a channel. */
        REQUEUES,
        /** Of a channel. */
        TIMEOUTS
    }

    /** @param id of a topic or a queue group, so that a later one with the same name has its own counters */
    private record Key(Kind kind, long id) {}

    final long startSeconds = WallClock.now().getEpochSecond();

    private final Map<Key, Long> counters = CacheBuilder.newBuilder()
            .maximumSize(COUNTERS_MAX)
            .<Key, Long>build()
            .asMap();

    /** Stays empty on a node that serves only HTTP. */
    private volatile OpenConnections<NsqConnection> connections = new OpenConnections<>();

    void watch(OpenConnections<NsqConnection> open) {
        connections = open;
    }

    void add(Kind kind, long id, long amount) {
        counters.merge(new Key(kind, id), amount, Long::sum);
    }

    long get(Kind kind, long id) {
        return counters.getOrDefault(new Key(kind, id), 0L);
    }

    /** Can complete on an event loop. */
    CompletableFuture<List<NsqClient>> clients() {
        List<CompletableFuture<NsqClient>> all = new ArrayList<>();
        connections.forEach(connection -> all.add(connection.describe()));
        return GrpcFutures.all(all);
    }
}
