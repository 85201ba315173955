package io.holdfast.node.metadata;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.FollowMetadataRequest;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.ErrorReason;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata up to date on a node that does not vote in the metadata group. It asks the leader, or one voter after the other while
 * it does not know an available leader. The other node answers when there are changes. A voter that has not known a leader for some time
 * also asks, because it may no longer be a voter. Any thread.
 */
public final class MetadataFollower implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataFollower.class);
    private static final int WAIT_MS = 1_000;
    private static final long CALL_MS = 3_000;
    private static final long RETRY_MS = 100;
    private static final long LOOK_MS = 250;
    /** Pause after an answer that this node could not apply. */
    private static final long UNFIT_MS = 5_000;

    /** Number of checks without a leader after which a voter asks others. */
    private static final int LOOKS_ALONE = 8;

    private static final long AVOID_NANOS = 10_000_000_000L;

    private final MetadataReplica replica;
    private final Set<Integer> initialNodes;
    private final Greetings greetings;
    private final IntFunction<String> addressOf;
    private final NodeChannels channels;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private int looks;
    private final AtomicInteger turn = new AtomicInteger();
    private volatile long avoidedAt;
    private volatile int avoided;
    private volatile boolean closed;

    /**
     * @param initialNodes these nodes may know the voters
     * @param addressOf a node's address; empty if unknown
     * @param executor applies the answers, which may write to disk
     */
    public MetadataFollower(
            MetadataReplica replica,
            Set<Integer> initialNodes,
            Greetings greetings,
            IntFunction<String> addressOf,
            NodeChannels channels,
            Executor executor,
            ScheduledExecutorService timer) {
        this.replica = replica;
        this.initialNodes = initialNodes;
        this.greetings = greetings;
        this.addressOf = addressOf;
        this.channels = channels;
        this.executor = executor;
        this.timer = timer;
    }

    /** Starts to ask for changes. */
    public void start() {
        next();
    }

    private void next() {
        looks = replica.isLed() ? 0 : looks + 1;
        if (replica.isLed() || (replica.votes() && looks < LOOKS_ALONE)) {
            later(LOOK_MS);
            return;
        }
        int source = source();
        String address = address(source);
        if (address.isEmpty()) {
            failed(source);
            return;
        }
        ask(address, replica.whatIsNew().setWaitMs(WAIT_MS)).whenComplete((answer, failure) -> {
            if (failure == null && answer.getVotes()) {
                next();
            } else if (FutureFailures.of(failure) instanceof UncheckedIOException unfit) {
                LOG.warn("cannot apply the metadata from node {}: {}", source, unfit.getMessage());
                later(UNFIT_MS);
            } else {
                LOG.debug("node {} does not send metadata", source, failure);
                failed(source);
            }
        });
    }

    private void failed(int source) {
        if (source == replica.leaderNode()) {
            avoided = source;
            avoidedAt = System.nanoTime();
        }
        turn.incrementAndGet();
        later(RETRY_MS);
    }

    private void later(long delayMs) {
        if (!closed) {
            try {
                timer.schedule(this::next, delayMs, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("stopping");
            }
        }
    }

    /** The leader, unless it failed to answer recently; otherwise the next node that may know the metadata. */
    private int source() {
        int leader = replica.leaderNode();
        if (leader != 0 && (leader != avoided || System.nanoTime() - avoidedAt > AVOID_NANOS)) {
            return leader;
        }
        List<Integer> order = candidates();
        return order.isEmpty() ? 0 : order.get(Math.floorMod(turn.get(), order.size()));
    }

    /** Whether there is any node to ask. */
    boolean knowsOthers() {
        return !candidates().isEmpty();
    }

    private List<Integer> candidates() {
        Set<Integer> candidates = new TreeSet<>(initialNodes);
        for (Peer voter : replica.voters()) {
            candidates.add(voter.nodeId());
        }
        if (replica.isDamaged()) { // it knows only the voters with which it was first opened
            candidates.addAll(replica.image().nodes().keySet());
            candidates.addAll(greetings.callers().keySet());
        }
        candidates.removeIf(node -> address(node).isEmpty());
        return new ArrayList<>(candidates);
    }

    /** Empty if the address is unknown or is this node's own. */
    private String address(int node) {
        if (node == replica.self().nodeId()) {
            return "";
        }
        return addressOf.apply(node);
    }

    /** Completes when the answer has been applied. */
    private CompletableFuture<FollowMetadataResponse> ask(String address, FollowMetadataRequest.Builder request) {
        return channels.ask(address, CALL_MS, stub -> stub.followMetadata(request.build()))
                .thenApplyAsync(
                        answer -> {
                            try {
                                replica.take(answer);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                            return answer;
                        },
                        executor);
    }

    /** The metadata with everything that was committed before this call. Fails with a {@link Refusal} if no voter answers. */
    CompletableFuture<MetadataImage> current() {
        return askCurrent().thenApply(answer -> replica.image());
    }

    /** The answer from which {@link #current} comes. */
    CompletableFuture<FollowMetadataResponse> askCurrent() {
        int source = source();
        String address = address(source);
        CompletableFuture<FollowMetadataResponse> answer = address.isEmpty()
                ? CompletableFuture.failedFuture(new IOException("no voter is known"))
                : ask(address, replica.whatIsNew().setCurrent(true));
        return answer.handle((told, failure) -> {
            if (failure != null) {
                LOG.debug("node {} cannot provide the current metadata", source, failure);
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again in a moment: no node provides the current metadata",
                        Duration.ofMillis(RETRY_MS));
            }
            return told;
        });
    }

    @Override
    public void close() throws IOException {
        closed = true;
        replica.storeTold();
    }
}
