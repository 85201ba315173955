package io.holdfast.node;

import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.placement.Successors;
import io.holdfast.node.placement.Successors.Fitness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers the leaderships of a node before it stops. */
final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    /**
     * A partition first waits for its entries in flight, for at most a tenth of the timeout. The next leader would commit them, but their
     * callers would get no result. Records that such an entry leases would reach nobody until the lease ends.
     */
    private static final int ANSWERS_DIVISOR = 10;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A group of which this node has a replica. */
    record LocalGroup(ReplicatedGroup raft, BooleanSupplier hasEntriesInFlight) {}

    private LeadershipTransfer() {}

    /**
     * Transfers the leadership of each group that this node leads to another member, so that clients do not have to wait for an election.
     * Returns when all transfers are done, or after the timeout. The node must refuse new writes already.
     */
    static void run(ClusterState state, List<LocalGroup> groups, Duration timeout) {
        long began = System.nanoTime();
        long deadline = began + timeout.toNanos();
        long answersEnd = began + timeout.toNanos() / ANSWERS_DIVISOR;
        List<CompletableFuture<?>> transfers = new ArrayList<>();
        List<LocalGroup> busy =
                groups.stream().filter(group -> group.raft.isLeader()).toList();
        while (!busy.isEmpty()) {
            List<LocalGroup> stillBusy = new ArrayList<>();
            for (LocalGroup group : busy) {
                if (group.hasEntriesInFlight.getAsBoolean() && System.nanoTime() - answersEnd < 0) {
                    stillBusy.add(group);
                } else {
                    List<Peer> others = Successors.among(state, group.raft, group.raft.members(), Fitness.BEHIND);
                    transfers.add(transfer(group.raft, others, 0, deadline));
                }
            }
            busy = stillBusy;
            LockSupport.parkNanos(POLL_NANOS);
        }
        try {
            CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new))
                    .get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("some groups have no new leader yet while this node stops: {}", String.valueOf(e.getMessage()));
        }
    }

    private static CompletableFuture<?> transfer(ReplicatedGroup group, List<Peer> others, int next, long deadline) {
        if (next == others.size() || System.nanoTime() > deadline || !group.isLeader()) {
            return CompletableFuture.completedFuture(null);
        }
        return group.transferLeadership(others.get(next), Duration.ofSeconds(2))
                .handle((ok, failure) -> failure == null)
                .thenCompose(done ->
                        done ? CompletableFuture.completedFuture(null) : transfer(group, others, next + 1, deadline));
    }
}
