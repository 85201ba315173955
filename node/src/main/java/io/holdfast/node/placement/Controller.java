package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.DefaultReplicas;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.ChangeReplicasCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RaiseReplicasCommand;
import io.holdfast.internal.v1.RemoveNodeCommand;
import io.holdfast.internal.v1.ReplicaChange;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.MetadataVoters;
import io.holdfast.node.upgrade.LevelRaise;
import io.holdfast.record.WallClock;
import io.holdfast.v1.NodeState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the cluster: decides which nodes vote in the metadata group, which nodes have which replicas, when a node can be removed, and when an upgrade ends.
 * It is active only on the node that leads the metadata group. Its decisions are metadata commands, so another node can continue at any
 * time. Only the times since when nodes do not answer, and the replicas that nodes have given away, are in memory; a new leader begins
 * without them. One thread.
 */
public final class Controller {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final long PLAN_NANOS = 1_000_000_000L;
    /** Partitions that move at a time, per node that can receive replicas. */
    private static final int MOVING_PER_NODE = 4;

    /** Temporary faults, such as a file that could not be opened, are over after this time. */
    private static final long DAMAGED_NANOS = 5_000_000_000L;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final MetadataReplica metadata;
    private final MetadataClient client;
    private final MemberChanges members;
    private final ClusterState state;
    private final NodeRow self;
    private final Duration giveUpAfter;
    private final Duration upgradeAfter;
    private final LongSupplier nanoClock;
    private final Map<Integer, Long> downSince = new HashMap<>();
    private final Map<GroupId, Long> damagedSince = new HashMap<>();
    private final GivenAway givenAway = new GivenAway();
    private long plannedAt;
    /** The last situation in which no change was necessary. */
    private @Nullable Situation settled;

    private volatile boolean submitting;

    /**
     * @param giveUpAfter how long a node may not answer before its replicas are replaced
     * @param upgradeAfter see {@link LevelRaise}
     * @param nanoClock like {@link System#nanoTime}
     */
    Controller(
            MetadataReplica metadata,
            MetadataClient client,
            MemberChanges members,
            ClusterState state,
            NodeRow self,
            Duration giveUpAfter,
            Duration upgradeAfter,
            LongSupplier nanoClock) {
        this.metadata = metadata;
        this.client = client;
        this.members = members;
        this.state = state;
        this.self = self;
        this.giveUpAfter = giveUpAfter;
        this.upgradeAfter = upgradeAfter;
        this.nanoClock = nanoClock;
        this.plannedAt = nanoClock.getAsLong();
    }

    /** Takes the next steps if this node leads the metadata group. One thread. */
    void tick(MetadataImage image) {
        try {
            metadata.reopenIfStopped();
        } catch (IOException e) {
            LOG.warn("cannot open the replica of the metadata group again: {}", e.getMessage());
        }
        if (!metadata.group().isReadyLeader()) {
            downSince.clear();
            damagedSince.clear();
            return;
        }
        watchNodes(image);
        Set<Integer> damaged = state.damaged().nodes(GroupId.METADATA); // see MetadataRepair
        List<Peer> voters = MetadataVoters.desired(
                metadata.group().members().stream()
                        .filter(peer -> !damaged.contains(peer.nodeId()))
                        .toList(),
                image,
                id -> state.isDown(id) || damaged.contains(id),
                id -> !gaveUp(id).isEmpty());
        members.keepMetadata(metadata.group(), voters, () -> metadata.nudge(self));
        if (!submitting && nanoClock.getAsLong() - plannedAt > PLAN_NANOS) {
            plannedAt = nanoClock.getAsLong();
            Optional<MetadataCommand> raise = LevelRaise.due(image, upgradeAfter, WallClock.millis());
            if (raise.isPresent()) {
                submit(raise.get());
            } else if (DefaultReplicas.isDue(image)) {
                submit(MetadataCommand.newBuilder()
                        .setRaiseReplicas(RaiseReplicasCommand.getDefaultInstance())
                        .build());
            } else if (!change(image)) {
                remove(image);
            }
        }
    }

    private void watchNodes(MetadataImage image) {
        downSince.keySet().retainAll(image.nodes().keySet());
        for (int node : image.nodes().keySet()) {
            if (state.isDown(node)) {
                downSince.putIfAbsent(node, nanoClock.getAsLong());
            } else {
                downSince.remove(node);
            }
        }
    }

    /** The reason to replace a node's replicas; empty if there is none. */
    private String gaveUp(int node) {
        Long since = downSince.get(node);
        return since != null && nanoClock.getAsLong() - since > giveUpAfter.toNanos()
                ? "node " + node + " has not answered for " + giveUpAfter.toSeconds() + " s"
                : "";
    }

    /** Nodes that have reported a damaged replica for some seconds. After that, all nodes that currently report one. */
    private Set<Integer> damagedForLong(GroupId group) {
        Set<Integer> nodes = state.damaged().nodes(group);
        if (nodes.isEmpty()) {
            damagedSince.remove(group);
            return nodes;
        }
        long since = damagedSince.computeIfAbsent(group, g -> nanoClock.getAsLong());
        return nanoClock.getAsLong() - since > DAMAGED_NANOS ? nodes : Set.of();
    }

    private Set<Integer> behind(GroupId group) {
        Set<Integer> nodes = new HashSet<>(state.placement(group));
        nodes.removeAll(downSince.keySet());
        state.health().of(group).inSync().forEach(nodes::remove);
        return nodes;
    }

    /** Everything that a plan depends on if no replica is damaged or behind. */
    private record Situation(
            long version,
            Set<Integer> down,
            Set<Integer> givenUp,
            Map<Integer, Room> rooms,
            Set<KnownDisks.Replica> givenAway) {}

    /** The report of a disk, without the changes that are too small to matter. */
    private record Room(long permille, Set<GroupId> refusedCopies) {}

    private Situation situation(MetadataImage image, KnownDisks disks) {
        Map<Integer, Room> rooms = new HashMap<>();
        disks.reports()
                .forEach((node, disk) ->
                        rooms.put(node, new Room(Math.round(1000 * disk.fill(0)), disk.refusedCopies())));
        Set<Integer> givenUp = new HashSet<>(downSince.keySet());
        givenUp.removeIf(node -> gaveUp(node).isEmpty());
        return new Situation(image.version(), Set.copyOf(downSince.keySet()), givenUp, rooms, disks.givenAway());
    }

    private boolean change(MetadataImage image) {
        List<PlannedNode> nodes = ClusterPlans.nodes(image, downSince::containsKey, this::gaveUp);
        KnownDisks disks = new KnownDisks(state.space().all(), givenAway.current(nodes, nanoClock.getAsLong()));
        // A plan for thousands of partitions takes a while, and usually nothing needs to change.
        @Nullable Situation now = state.damaged().isEmpty() ? situation(image, disks) : null;
        if (now != null && now.equals(settled)) {
            damagedSince.clear();
            return false;
        }
        settled = null;
        int takers = (int) image.nodes().keySet().stream()
                .filter(node -> !downSince.containsKey(node))
                .count();
        List<PlannedPartition> partitions =
                ClusterPlans.partitions(image, this::damagedForLong, state.damaged()::stoppedNodes, this::behind);
        List<PlannedChange> changes = Planner.next(nodes, partitions, disks, takers * MOVING_PER_NODE);
        if (changes.isEmpty()) {
            settled =
                    partitions.stream().allMatch(partition -> partition.behind().isEmpty()) ? now : null;
            return false;
        }
        ChangeReplicasCommand.Builder command =
                ChangeReplicasCommand.newBuilder().setKeepsFounders(true);
        for (PlannedChange change : changes) {
            givenAway.add(change, nanoClock.getAsLong());
            command.addChanges(ReplicaChange.newBuilder()
                    .setTopicId(change.topicId())
                    .setPartition(change.partition())
                    .addAllExpectedNodes(change.from())
                    .addAllReplicaNodes(change.to())
                    .setReason(change.reason()));
        }
        submit(MetadataCommand.newBuilder().setChangeReplicas(command).build());
        return true;
    }

    private void remove(MetadataImage image) {
        Set<Integer> voters = new HashSet<>();
        metadata.group().members().forEach(peer -> voters.add(peer.nodeId()));
        for (int node : image.nodes().keySet()) {
            if (image.clusterNodes().state(node) == NodeState.NODE_STATE_REMOVING
                    && !voters.contains(node)
                    && metadata.group().isSettled()
                    && !image.isUsed(node)) {
                submit(MetadataCommand.newBuilder()
                        .setRemoveNode(RemoveNodeCommand.newBuilder().setNodeId(node))
                        .build());
                return;
            }
        }
    }

    private void submit(MetadataCommand command) {
        submitting = true;
        client.submit(command, PATIENCE).whenComplete((reply, failure) -> {
            submitting = false;
            if (failure != null) {
                LOG.info("{} is delayed: {}", command.getCommandCase(), failure.getMessage());
            }
        });
    }
}
