package io.holdfast.node.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteSource;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.internal.v1.ConfirmHomeRequest;
import io.holdfast.internal.v1.ConfirmHomeResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.TierNodeServiceGrpc;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.storage.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node may delete objects. A clone of the cluster has its id and its list of objects, and must delete none
 * (docs/design/tier.md). A clone at other addresses has no node that is at its {@link NodeHome}. A clone at the same addresses overwrites
 * the tokens of the original's nodes in the store. Any thread.
 */
final class TierOwnership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierOwnership.class);
    private static final long ROUND_MS = 1000;
    private static final Duration PEER_PATIENCE = Duration.ofSeconds(2);
    private static final int TOKEN_BYTES_MAX = 100;
    private static final int NAMES_PER_LIST = 1000;
    private static final String CLONED = "cloned";

    private final NodeContext node;
    private final TierStores stores;
    private final NodeHome home;
    private final NodeRow self;
    private final long checkNanos;
    private final String token = UUID.randomUUID().toString();
    private final ExecutorService thread = ThreadPools.upTo(1, ThreadPools.daemons("tier-ownership"));
    private final RepeatedTask rounds;

    /** No other node has confirmed this one's address. */
    private volatile boolean isAway;

    private volatile boolean isCloned;

    // Guarded by this object, which is locked during calls of the store.
    private long checkedNanos;
    private long tokenWrittenNanos;
    private @Nullable IOException failure;

    TierOwnership(NodeContext node, TierStores stores, NodeHome home, NodeRow self) {
        this.node = node;
        this.stores = stores;
        this.home = home;
        this.self = self;
        checkNanos = TimeUnit.MILLISECONDS.toNanos(TierSweeper.roundMs(node.config()));
        tokenWrittenNanos = System.nanoTime();
        checkedNanos = tokenWrittenNanos - checkNanos;
        rounds = new RepeatedTask(
                this::round,
                () -> node.state().image().tier().hasStore(),
                ROUND_MS,
                ThreadPools.untilStopped(thread),
                node.timer());
    }

    /** Whether the cluster keeps its objects because it may be a clone, or may have one. */
    boolean awaitsAdoption() {
        return hasTopics() && (isAtHome() ? isCloned : isAway);
    }

    private boolean hasTopics() {
        return !node.state().image().tier().topics().isEmpty();
    }

    private boolean isAtHome() {
        return home.isIn(node.state().clusterId());
    }

    /** Blocks. After the node has written its token, it waits until the original of a clone would have noticed that. */
    synchronized boolean mayDelete() throws IOException {
        if (!isAtHome()) {
            return false;
        }
        checkStore();
        return !isCloned && checkedNanos - tokenWrittenNanos > 2 * checkNanos + TimeUnit.MILLISECONDS.toNanos(ROUND_MS);
    }

    private void round() {
        isAway = !isAtHome()
                && node.state().image().nodes().keySet().stream()
                        .filter(id -> id != self.getNodeId() && !node.state().isDown(id))
                        .noneMatch(this::isConfirmedBy);
        try {
            if (!isAway) {
                settle();
                if (hasTopics()) {
                    checkStore();
                }
            }
        } catch (IOException | RuntimeException e) { // the sweeper reports it when it has objects to delete
            LOG.debug("cannot look for a clone of the cluster: {}", e.getMessage());
        }
    }

    private boolean isConfirmedBy(int id) {
        ConfirmHomeRequest request = ConfirmHomeRequest.newBuilder()
                .setNodeId(self.getNodeId())
                .setNodeAddress(self.getNodeAddress())
                .build();
        try {
            return node.forwarder()
                    .runOn(
                            node.ownRequest().withDeadline(PEER_PATIENCE),
                            id,
                            () -> confirm(request),
                            other -> TierNodeServiceGrpc.newFutureStub(other).confirmHome(request))
                    .join()
                    .getConfirmed();
        } catch (RuntimeException e) {
            LOG.debug("node {} does not confirm the address of this node: {}", id, e.getMessage());
            return false;
        }
    }

    /** A clone can reach nodes of its original, whose metadata have another address for the caller. */
    CompletableFuture<ConfirmHomeResponse> confirm(ConfirmHomeRequest request) {
        NodeRow caller = node.state().image().nodes().get(request.getNodeId());
        return CompletableFuture.completedFuture(ConfirmHomeResponse.newBuilder()
                .setConfirmed(
                        isAtHome() && caller != null && caller.getNodeAddress().equals(request.getNodeAddress()))
                .build());
    }

    /** Puts this node at home. The other nodes follow when they ask it. */
    void settle() throws IOException {
        home.settle(node.state().clusterId());
    }

    /** Calls the store once in each interval, and repeats the result in between. */
    private synchronized void checkStore() throws IOException {
        long began = System.nanoTime();
        if (began - checkedNanos >= checkNanos) {
            try {
                compareToken(stores.current());
                failure = null;
            } catch (IOException | RuntimeException e) {
                failure = new IOException(e.getMessage(), e);
            }
            checkedNanos = began;
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void compareToken(ObjectStore store) throws IOException {
        String name = folder() + self.getNodeId() + "-" + self.getIncarnation();
        String found = read(store, name);
        if (found != null && !home.hasToken(found)) {
            if (!isCloned) {
                LOG.warn(
                        "a copy of this node uses the tier too, so the cluster deletes no objects: stop the copy, and run holdfast tier adopt");
            }
            write(store, folder() + CLONED);
        }
        if (!token.equals(found)) {
            home.addToken(token);
            write(store, name);
            tokenWrittenNanos = System.nanoTime();
        }
        isCloned = MarkedStore.has(store, folder() + CLONED);
    }

    private String folder() {
        return node.state().clusterId() + ".nodes/";
    }

    private static @Nullable String read(ObjectStore store, String name) throws IOException {
        try (InputStream in = store.read(name, 0, TOKEN_BYTES_MAX)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void write(ObjectStore store, String name) throws IOException {
        store.put(name, ByteSource.wrap(token.getBytes(UTF_8)));
    }

    /** Forgets all tokens and clones. A clone that still runs is found again. Blocks. */
    synchronized void adopt(ObjectStore store) throws IOException {
        List<String> names = hasTopics() ? store.list(folder(), NAMES_PER_LIST) : List.of();
        for (String name : names) {
            store.delete(name);
        }
        settle();
        isCloned = false;
        checkedNanos = System.nanoTime() - checkNanos;
    }

    @Override
    public void close() {
        rounds.close();
        thread.shutdown();
    }
}
