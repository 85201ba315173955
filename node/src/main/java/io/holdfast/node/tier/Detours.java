package io.holdfast.node.tier;

import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.storage.tier.DamagedObjectException;
import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads from the store, or else through another node. So the readers of each protocol get their records at a node that has lost its
 * credentials, its route or its mount. Any thread that may wait for the network.
 */
final class Detours implements ObjectCache.Source {
    private static final Logger LOG = LoggerFactory.getLogger(Detours.class);

    /** If the store itself is down, no node can help. */
    private static final int NODES_MAX = 3;
    /** So long, downloads go straight to the node that has helped. Each attempt at a stalled store costs its whole timeout. */
    private static final long DETOUR_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ObjectCache.Source store;
    private final Nodes nodes;
    private final LongSupplier clock;

    private volatile @Nullable Detour detour;

    interface Nodes {
        /** The other nodes that are up, in a random order. */
        List<Integer> others();

        /** Null if that node cannot deliver the bytes either. */
        @Nullable
        ByteBuffer download(int node, ObjectRange range);
    }

    private record Detour(int node, long sinceNanos) {}

    Detours(ObjectCache.Source store, Nodes nodes, LongSupplier clock) {
        this.store = store;
        this.nodes = nodes;
        this.clock = clock;
    }

    @Override
    public ByteBuffer download(ObjectRange range) throws IOException {
        Detour known = detour;
        if (known != null && clock.getAsLong() - known.sinceNanos < DETOUR_NANOS) {
            ByteBuffer bytes = nodes.download(known.node, range);
            if (bytes != null) {
                return bytes;
            }
            detour = null;
        }
        try {
            return store.download(range);
        } catch (DamagedObjectException e) {
            throw e;
        } catch (IOException e) {
            return throughOthers(range, e);
        }
    }

    private ByteBuffer throughOthers(ObjectRange range, IOException failure) throws IOException {
        for (int node : nodes.others().stream().limit(NODES_MAX).toList()) {
            ByteBuffer bytes = nodes.download(node, range);
            if (bytes != null) {
                LOG.warn(
                        "reading the tier through node {}, because the store fails here: {}",
                        node,
                        failure.getMessage());
                detour = new Detour(node, clock.getAsLong());
                return bytes;
            }
        }
        throw failure;
    }
}
