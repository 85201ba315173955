package io.holdfast.node.metadata;

import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Waits until the other nodes have a change of the metadata, and announces this node's {@link MetadataLeases lease}. Any thread; never blocks. */
final class MetadataSpread {
    private static final Duration LOOK_TIMEOUT = Duration.ofMillis(500);

    /** A commit is usually applied within a millisecond or two, so the pauses between looks begin short, and double up to this. */
    private static final long LOOK_AGAIN_MS_MAX = 8;

    private final ClusterState state;
    private final Supplier<List<Integer>> voters;
    private final Hello hello;
    private final Timer timer;

    /** Calls another node. */
    interface Hello {
        CompletableFuture<HelloResponse> call(int node, HelloRequest request, Duration timeout);
    }

    MetadataSpread(ClusterState state, Supplier<List<Integer>> voters, Hello hello, Timer timer) {
        this.state = state;
        this.voters = voters;
        this.hello = hello;
        this.timer = timer;
    }

    static long longer(long pauseMs) {
        return Math.min(2 * pauseMs, LOOK_AGAIN_MS_MAX);
    }

    /** Completes with whether a majority of the voters knows of the lease. */
    CompletableFuture<Boolean> announceLease(Duration timeout) {
        state.leases().announced(state.nodeId());
        HelloRequest request =
                HelloRequest.newBuilder().setLeasingNode(state.nodeId()).build();
        List<Integer> all = voters.get();
        AtomicInteger informed = new AtomicInteger();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int voter : all) {
            CompletableFuture<?> call = voter == state.nodeId()
                    ? CompletableFuture.completedFuture(null)
                    : hello.call(voter, request, timeout);
            calls.add(call.thenRun(() -> {
                if (2 * informed.incrementAndGet() > all.size()) {
                    result.complete(true);
                }
            }));
        }
        CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .whenComplete((ok, failure) -> result.complete(false));
        return result;
    }

    /**
     * Completes when each other node has applied a committed index, or has no lease from before the call. It never fails.
     *
     * @param patience for a node that answers, but is behind and has no lease
     */
    CompletableFuture<Void> await(long index, Duration patience) {
        Wait wait = new Wait(index, patience);
        return CompletableFuture.allOf(state.image().nodes().keySet().stream()
                .filter(node -> node != state.nodeId())
                .map(wait::forNode)
                .toArray(CompletableFuture[]::new));
    }

    private final class Wait {
        private final long index;
        private final Duration patience;
        private final long beganNanos = timer.nanoTime();

        /** By the node that has named them after the commit. */
        private final Map<Integer, List<Integer>> holders = new ConcurrentHashMap<>();

        Wait(long index, Duration patience) {
            this.index = index;
            this.patience = patience;
            holders.put(
                    state.nodeId(), state.leases().holders(state.image().nodes().keySet()));
        }

        CompletableFuture<Void> forNode(int node) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            look(node, 1, result);
            return result;
        }

        private void look(int node, long pauseMs, CompletableFuture<Void> result) {
            if ((state.isDownOrSick(node) || hasLasted(patience)) && hasNoLease(node)) {
                result.complete(null);
            } else if (state.isDown(node)) {
                lookLater(node, pauseMs, result);
            } else {
                hello.call(node, HelloRequest.getDefaultInstance(), LOOK_TIMEOUT)
                        .whenComplete((answer, failure) -> {
                            if (failure == null && answer.hasFormation()) {
                                holders.put(node, answer.getLeasingNodesList());
                            }
                            if (failure == null && answer.getMetadataVersion() >= index) {
                                result.complete(null);
                            } else {
                                lookLater(node, pauseMs, result);
                            }
                        });
            }
        }

        private void lookLater(int node, long pauseMs, CompletableFuture<Void> result) {
            timer.schedule(() -> look(node, longer(pauseMs), result), TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }

        private boolean hasNoLease(int node) {
            List<Integer> all = voters.get();
            long knowingOfNone = all.stream()
                    .map(holders::get)
                    .filter(named -> named != null && !named.contains(node))
                    .count();
            return 2 * knowingOfNone > all.size() || hasLasted(MetadataLeases.DURATION_FOR_OTHERS);
        }

        private boolean hasLasted(Duration time) {
            return timer.nanoTime() - beganNanos >= time.toNanos();
        }
    }
}
