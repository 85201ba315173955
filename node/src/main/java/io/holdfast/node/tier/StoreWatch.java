package io.holdfast.node.tier;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.internal.v1.TierNodeServiceGrpc;
import io.holdfast.internal.v1.TryStoreRequest;
import io.holdfast.internal.v1.TryStoreResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this node lacks the store, although another one can use it. The partitions with a local limit then get other leaders.
 * A store that fails for all nodes moves no leadership. It calls the store only while a partition has a problem, or this node lacks it.
 */
final class StoreWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
    private static final long ROUND_MS = 10_000;
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final ClusterState state;
    private final TierStores stores;
    /** One for the rounds, and one for the trial. */
    private final ExecutorService threads = ThreadPools.upTo(2, ThreadPools.daemons("tier-store-watch-%d"));

    private final RepeatedTask rounds;
    private CompletableFuture<TryStoreResponse> trial =
            CompletableFuture.completedFuture(TryStoreResponse.getDefaultInstance());

    StoreWatch(NodeContext node, TierStores stores) {
        this.node = node;
        this.state = node.state();
        this.stores = stores;
        rounds = new RepeatedTask(
                this::round,
                () -> state.image().tier().hasStore(),
                ROUND_MS,
                ThreadPools.untilStopped(threads),
                node.timer());
    }

    private void round() {
        int self = state.nodeId();
        boolean lacked = state.health().lacksStore(self);
        // The second try rules out a store that has just come back for all nodes.
        boolean lacks = (lacked || hasProblem()) && !worksOn(self) && worksElsewhere() && !worksOn(self);
        state.health().setLacksStore(lacks);
        if (lacks && !lacked) {
            LOG.warn("only other nodes can use the store of the tier, so they lead its partitions");
        }
    }

    private boolean hasProblem() {
        return TierServices.replicas(state).stream()
                .filter(state::leads)
                .anyMatch(replica -> !replica.tier().status().getProblem().isEmpty());
    }

    private boolean worksElsewhere() {
        return state.image().nodes().keySet().stream()
                .filter(id -> id != state.nodeId() && !state.isDown(id))
                .anyMatch(this::worksOn);
    }

    private boolean worksOn(int id) {
        return node.forwarder()
                .ask(
                        id,
                        PATIENCE,
                        this::tryHere,
                        other ->
                                TierNodeServiceGrpc.newFutureStub(other).tryStore(TryStoreRequest.getDefaultInstance()))
                .join()
                .isPresent();
    }

    /** Fails unless this node passes a {@link StoreProbe}. Callers share a trial, so a store that hangs takes one thread. */
    synchronized CompletableFuture<TryStoreResponse> tryHere() {
        if (trial.isDone()) {
            trial = CompletableFuture.supplyAsync(this::probe, threads);
        }
        return trial.copy();
    }

    private TryStoreResponse probe() {
        try {
            new StoreProbe(stores.current(), state.clusterId() + "-" + state.nodeId()).run(false);
            return TryStoreResponse.getDefaultInstance();
        } catch (IOException e) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "mend the store of the tier: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        rounds.close();
        threads.shutdown();
    }
}
