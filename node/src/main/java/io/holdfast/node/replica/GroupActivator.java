package io.holdfast.node.replica;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.ActivateGroupsRequest;
import io.holdfast.internal.v1.ActivatedGroup;
import io.holdfast.internal.v1.StandForElectionRequest;
import io.holdfast.internal.v1.StandForElectionResponse;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Activates hibernated groups. It opens the replica on this node and asks the other members to open theirs. Then the member with the most
 * complete log starts an election; among equals, the first in the order of placement. This avoids waiting for election timeouts.
 * {@link ActivationPace} limits how many groups are activated at a time; the others wait in order. Any thread.
 */
final class GroupActivator {
    private static final long ANSWER_MS = 1_000;
    private static final long WAKE_MS = 5_000;
    private static final long AGAIN_MS = 50;
    private static final long ELECTION_MS = 400;
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A group that waits longer for its turn is refused, so that callers learn the reason before their own timeouts. */
    private static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final LocalReplicas replicas;
    private final ClusterState state;
    private final NodeChannels channels;
    private final Executor openers;
    private final ScheduledExecutorService timer;
    private final Map<GroupId, CompletableFuture<Void>> activating = new ConcurrentHashMap<>();
    private final Queue<Activation> waiting = new ConcurrentLinkedQueue<>();
    private final Map<Callee, ActivationCalls> calls = new ConcurrentHashMap<>();
    private final ActivationPace ownLogsPace = ActivationPace.ofOwnLogs();
    private final ActivationPace sharedLogPace = ActivationPace.ofSharedLog();

    /** When an activation has last waited long for its turn. */
    private volatile long backlogAtNanos = System.nanoTime();

    private record Callee(int node, int callsMax) {}

    /** @param openers several threads that open and close replicas */
    GroupActivator(
            LocalReplicas replicas,
            ClusterState state,
            NodeChannels channels,
            Executor openers,
            ScheduledExecutorService timer) {
        this.replicas = replicas;
        this.state = state;
        this.channels = channels;
        this.openers = openers;
        this.timer = timer;
    }

    /** Completes when a leader is known. Fails with a {@link Refusal} if the replica cannot be opened or no leader is found. */
    CompletableFuture<Void> activate(PartitionReplica replica) {
        GroupId group = replica.group().group();
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> running = activating.putIfAbsent(group, mine);
        if (running != null) {
            return running;
        }
        mine.whenComplete((ok, failure) -> activating.remove(group, mine));
        waiting.add(new Activation(replica, mine));
        startWaiting();
        return mine;
    }

    private void startWaiting() {
        ActivationPace pace = replicas.shareLog() ? sharedLogPace : ownLogsPace;
        while (!waiting.isEmpty() && pace.begins()) {
            Activation next = waiting.poll();
            if (next == null || next.done.isDone()) { // or another node has activated the group
                pace.ended(0, 0, false);
            } else if (System.nanoTime() - next.queuedNanos > TURN_NANOS_MAX) {
                pace.ended(0, 0, false);
                next.done.completeExceptionally(
                        Refusal.awaitsActivation("node " + state.nodeId() + " is activating many other partitions"));
            } else {
                next.start(pace);
            }
        }
    }

    /** Called when a leader of a group is known. */
    void activated(GroupId group) {
        CompletableFuture<Void> done = activating.get(group);
        if (done != null) {
            done.complete(null);
        }
    }

    /** Refuses those that wait for this node to activate a group. */
    void giveUp(GroupId group) {
        CompletableFuture<Void> done = activating.get(group);
        if (done != null) {
            done.completeExceptionally(noLeader());
        }
    }

    boolean isActivating(GroupId group) {
        return activating.containsKey(group);
    }

    long nanosSinceBacklog() {
        return System.nanoTime() - backlogAtNanos;
    }

    int count() {
        return activating.size();
    }

    Set<Integer> otherNodes(List<Peer> members) {
        Set<Integer> nodes = new LinkedHashSet<>();
        members.forEach(member -> nodes.add(member.nodeId()));
        nodes.remove(state.nodeId());
        return nodes;
    }

    /** Asks a node to open its replicas of these groups. */
    CompletableFuture<List<ActivatedGroup>> ask(int node, List<GroupId> groups) {
        // Groups share their calls. On Ratis, a replica that opens slowly must not hold up all others.
        int callsMax = replicas.shareLog() ? 1 : 2;
        return calls.computeIfAbsent(
                        new Callee(node, callsMax), added -> new ActivationCalls(asked -> call(node, asked), callsMax))
                .ask(groups);
    }

    private CompletableFuture<List<ActivatedGroup>> call(int node, List<GroupId> groups) {
        ActivateGroupsRequest.Builder request = ActivateGroupsRequest.newBuilder();
        groups.forEach(group -> request.addGroupIds(UnsafeByteOperations.unsafeWrap(group.bytes())));
        String address = state.nodeAddress(node);
        if (address.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("the address of node " + node + " is unknown"));
        }
        return channels.ask(address, ANSWER_MS, stub -> stub.activateGroups(request.build()))
                .thenApply(answer -> answer.getGroupsList());
    }

    /**
     * Has the member with the most complete log start an election, unless there is a leader. Among equals, this is the first one in the order
     * of placement.
     *
     * @param others the answers of the other members that are open, by node
     * @return false if no majority is open
     */
    boolean elect(ReplicatedGroup group, Map<Integer, ActivatedGroup> others) {
        if (others.values().stream().anyMatch(other -> other.getLeaderNode() != 0)) {
            return true;
        }
        boolean majority = 2 * (others.size() + 1) > group.members().size();
        if (!majority || !replicas.votes(group)) {
            return false;
        }
        Map<Integer, EntryId> ends = new HashMap<>();
        others.forEach((node, other) -> ends.put(node, LocalReplicas.logEnd(other.getLastEntry())));
        ends.put(state.nodeId(), group.logEnd());
        ends.keySet().removeIf(node -> state.disks().standsAside(node, group.group()));
        List<Integer> order = state.placement(group.group());
        int best = ends.keySet().stream()
                .max(Comparator.comparing((Integer node) -> ends.getOrDefault(node, EntryId.NONE))
                        .thenComparing(node -> -Math.floorMod(order.indexOf(node), Integer.MAX_VALUE)))
                .orElse(state.nodeId());
        if (best == state.nodeId()) {
            openers.execute(group::elect);
        } else {
            askToStand(best, group.group());
        }
        return true;
    }

    private void askToStand(int node, GroupId group) {
        StandForElectionRequest request = StandForElectionRequest.newBuilder()
                .setGroupId(UnsafeByteOperations.unsafeWrap(group.bytes()))
                .build();
        channels.ask(state.nodeAddress(node), ANSWER_MS, stub -> stub.standForElection(request))
                .exceptionally(e -> StandForElectionResponse.getDefaultInstance());
    }

    private static Refusal noLeader() {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "try again in a moment: the partition is being activated and has no leader yet",
                Duration.ofMillis(AGAIN_MS));
    }

    /** The activation of one group, started by this node. */
    private final class Activation {
        private final PartitionReplica replica;
        private final ReplicatedGroup handle;
        private final CompletableFuture<Void> done;
        private final long queuedNanos = System.nanoTime();
        /** Number of other members whose nodes did not answer, or stood aside, when the activation started. */
        private long down;

        Activation(PartitionReplica replica, CompletableFuture<Void> done) {
            this.replica = replica;
            this.handle = replica.group();
            this.done = done;
        }

        void start(ActivationPace pace) {
            long began = System.nanoTime();
            if (began - queuedNanos > BACKLOG_NANOS) {
                backlogAtNanos = began;
            }
            down = otherNodes(handle.members()).stream()
                    .filter(node -> state.isDown(node) || standsAside(node))
                    .count();
            var late = timer.schedule(() -> done.completeExceptionally(noLeader()), WAKE_MS, TimeUnit.MILLISECONDS);
            done.whenComplete((ok, failure) -> {
                late.cancel(false);
                pace.ended(began, System.nanoTime(), down == 0 && !isRefusedHere(failure));
                startWaiting();
            });
            openers.execute(this::open);
        }

        /** The activation does not wait for such a member. Its leader asks it to open later. */
        private boolean standsAside(int node) {
            return state.disks().standsAside(node, handle.group());
        }

        /** Whether this node refused to open its replica for a reason other than a lack of time. */
        private boolean isRefusedHere(@Nullable Throwable failure) {
            return failure instanceof Refusal refusal && refusal.reason() != ErrorReason.ERROR_REASON_UNAVAILABLE;
        }

        private void open() {
            if (2 * down >= handle.members().size()) {
                done.completeExceptionally(noLeader()); // there is no majority, and other groups wait
                return;
            }
            try {
                replicas.open(replica, false);
            } catch (Refusal e) {
                done.completeExceptionally(e);
                return;
            } catch (IOException e) {
                otherNodes(handle.members())
                        .forEach(node -> ask(node, List.of(handle.group()))
                                // The others can elect a leader without this replica.
                                .exceptionally(failure -> List.of()));
                done.completeExceptionally(Refusal.of(
                        ErrorReason.ERROR_REASON_DATA_DAMAGED,
                        "use another replica: this one cannot be opened: " + e.getMessage()));
                return;
            }
            if (replica.isSettled()) {
                done.complete(null);
            } else {
                askOthers();
            }
        }

        private void askOthers() {
            Map<Integer, CompletableFuture<@Nullable ActivatedGroup>> answers = new HashMap<>();
            for (int node : otherNodes(handle.members())) {
                if (!standsAside(node)) {
                    answers.put(node, ask(node, List.of(handle.group())).thenApply(activated -> activated.get(0)));
                }
            }
            CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                    .whenComplete((ok, failure) -> {
                        Map<Integer, ActivatedGroup> open = new HashMap<>();
                        answers.forEach((node, answer) -> {
                            ActivatedGroup activated = answer.isCompletedExceptionally() ? null : answer.join();
                            if (activated != null && activated.getOpen()) {
                                open.put(node, activated);
                            }
                        });
                        elect(open);
                    });
        }

        private void elect(Map<Integer, ActivatedGroup> others) {
            if (done.isDone()) {
                return;
            }
            again(GroupActivator.this.elect(handle, others) ? ELECTION_MS : AGAIN_MS);
        }

        private void again(long delayMs) {
            timer.schedule(
                    () -> {
                        if (!done.isDone()) {
                            askOthers();
                        }
                    },
                    delayMs,
                    TimeUnit.MILLISECONDS);
        }
    }
}
