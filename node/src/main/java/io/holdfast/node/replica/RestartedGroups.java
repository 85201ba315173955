package io.holdfast.node.replica;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.ActivatedGroup;
import io.holdfast.node.metadata.ClusterState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the groups that were open when the node stopped, in the order of {@link LocalReplicas#restore}.
 *
 * <p>After a restart of the whole cluster, these groups have no leaders. Members that waited for their election timeouts would stand against
 * each other. Instead, the first node in the order of placement has the member with the most complete log stand as soon as a majority is
 * open. If that node is down, the timeouts decide.
 */
final class RestartedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(RestartedGroups.class);

    private static final int OPENING = 8;
    /** Each replica waits for a turn of the loop, which takes long as soon as other groups elect and apply. Many share one turn. */
    private static final int OPENING_WITH_SHARED_LOG = 64;

    private static final int ELECTIONS = 16;
    private static final int ELECTIONS_WITH_SHARED_LOG = 256;
    private static final long TICK_MS = 50;
    /** After this time, a group without a leader gets another election. The other nodes may have started only now. */
    private static final long ELECTION_MS = 500;

    private final LocalReplicas replicas;
    private final GroupActivator activator;
    private final ClusterState state;
    private final Executor openers;
    private final ScheduledExecutorService timer;
    private final Queue<PartitionReplica> leaderless = new ConcurrentLinkedQueue<>();
    /** Number of groups that are waiting for a leader, in the queue or elsewhere. */
    private final AtomicInteger undecided = new AtomicInteger();

    /** @param openers several threads that start elections */
    RestartedGroups(
            LocalReplicas replicas,
            GroupActivator activator,
            ClusterState state,
            Executor openers,
            ScheduledExecutorService timer) {
        this.replicas = replicas;
        this.activator = activator;
        this.state = state;
        this.openers = openers;
        this.timer = timer;
    }

    /** Completes when all replicas are open, or cannot be opened. */
    CompletableFuture<Void> open(List<PartitionReplica> inOrder, Executor starters) {
        long began = System.nanoTime();
        Queue<PartitionReplica> closed = new ConcurrentLinkedQueue<>(inOrder);
        int threads = Math.min(inOrder.size(), replicas.shareLog() ? OPENING_WITH_SHARED_LOG : OPENING);
        CompletableFuture<?>[] opening = new CompletableFuture<?>[threads];
        for (int i = 0; i < threads; i++) {
            opening[i] = CompletableFuture.runAsync(() -> openNext(closed), starters);
        }
        CompletableFuture<Void> open = CompletableFuture.allOf(opening);
        if (!inOrder.isEmpty()) {
            open.thenRun(() -> LOG.info(
                    "opened the {} replicas that were active before in {} ms",
                    inOrder.size(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began)));
        }
        electSome(open);
        return open;
    }

    private void openNext(Queue<PartitionReplica> closed) {
        for (PartitionReplica next = closed.poll(); next != null; next = closed.poll()) {
            replicas.reopen(next);
            if (next.isOpen()) {
                undecided.incrementAndGet();
                leaderless.add(next);
            }
        }
    }

    /** Starts the elections of some groups. Continues later, until all groups have had a leader. */
    private void electSome(CompletableFuture<Void> open) {
        List<PartitionReplica> later = new ArrayList<>();
        List<ReplicatedGroup> some = new ArrayList<>();
        int elections = replicas.shareLog() ? ELECTIONS_WITH_SHARED_LOG : ELECTIONS;
        while (!leaderless.isEmpty() && some.size() < elections) {
            PartitionReplica next = leaderless.remove();
            List<Integer> order = state.placement(next.group().group());
            boolean isFirst = !order.isEmpty() && order.get(0) == state.nodeId();
            if (!next.isOpen() || next.group().leaderNode() != 0 || (!order.isEmpty() && !isFirst)) {
                undecided.decrementAndGet();
                continue;
            }
            later.add(next);
            if (isFirst) { // otherwise the node does not have the latest metadata yet
                some.add(next.group());
            }
        }
        elect(some);
        timer.schedule(() -> leaderless.addAll(later), ELECTION_MS, TimeUnit.MILLISECONDS);
        if (!open.isDone() || undecided.get() > 0) {
            timer.schedule(() -> electSome(open), TICK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void elect(List<ReplicatedGroup> groups) {
        Map<Integer, List<ReplicatedGroup>> byNode = new HashMap<>();
        for (ReplicatedGroup group : groups) {
            activator
                    .otherNodes(group.members())
                    .forEach(node ->
                            byNode.computeIfAbsent(node, n -> new ArrayList<>()).add(group));
        }
        Map<Integer, CompletableFuture<List<ActivatedGroup>>> answers = new HashMap<>();
        byNode.forEach((node, asked) -> answers.put(
                node,
                activator
                        .ask(node, asked.stream().map(ReplicatedGroup::group).toList())
                        .exceptionally(e -> List.of())));
        CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenRunAsync(
                        () -> {
                            for (ReplicatedGroup group : groups) {
                                Map<Integer, ActivatedGroup> open = new HashMap<>();
                                answers.forEach((node, answer) -> {
                                    int at =
                                            byNode.getOrDefault(node, List.of()).indexOf(group);
                                    List<ActivatedGroup> activated = answer.join();
                                    if (at >= 0
                                            && at < activated.size()
                                            && activated.get(at).getOpen()) {
                                        open.put(node, activated.get(at));
                                    }
                                });
                                activator.elect(group, open);
                            }
                        },
                        openers);
    }
}
