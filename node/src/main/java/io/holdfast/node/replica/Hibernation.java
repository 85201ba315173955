package io.holdfast.node.replica;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.internal.v1.ActivatedGroup;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hibernates idle groups and activates them again. {@link HibernationChecks} decides when a group is idle, and repairs groups that are only
 * partly open. {@link GroupHibernator} closes the replicas of idle groups. A caller that needs a group open asks the {@link GroupActivator}.
 *
 * <p>Any thread. Several threads, the openers, do the blocking work.
 */
public final class Hibernation implements PartitionReplica.Activator {
    private static final Logger LOG = LoggerFactory.getLogger(Hibernation.class);

    private final LocalReplicas replicas;
    private final ClusterState state;
    private final HibernatedReads confirmations;
    private final GroupActivator activator;
    private final Executor openers;
    private final ScheduledExecutorService timer;
    private final GroupHibernator hibernator;
    private final HibernationChecks checks;
    private List<PartitionReplica> interrupted = List.of();

    /**
     * @param replicas creates the replicas that this object activates and hibernates
     * @param openers several threads that open and close replicas
     * @param hibernateAfter idle time; zero disables hibernation
     */
    public Hibernation(
            Function<PartitionReplica.Activator, LocalReplicas> replicas,
            ClusterState state,
            NodeChannels channels,
            Executor openers,
            ScheduledExecutorService timer,
            Duration hibernateAfter) {
        this.replicas = replicas.apply(this);
        this.state = state;
        this.confirmations = new HibernatedReads(state, channels);
        this.openers = openers;
        this.timer = timer;
        this.activator = new GroupActivator(this.replicas, state, channels, this::run, timer);
        this.hibernator = new GroupHibernator(this.replicas, state, channels, activator, this::run);
        this.checks = new HibernationChecks(this.replicas, state, activator, hibernator, hibernateAfter);
    }

    public LocalReplicas replicas() {
        return replicas;
    }

    /** The regular checks of all replicas. */
    public HibernationChecks checks() {
        return checks;
    }

    /** Adds the replicas that this node had before. Call it once, before {@link #openAgain}. */
    public void restore() throws IOException {
        interrupted = replicas.restore();
    }

    /**
     * Opens the groups that were open when the node stopped, and elects their leaders. The Raft port must be open.
     *
     * @param starters many threads that have no other work
     * @return completes when the replicas of this node are open
     */
    public CompletableFuture<Void> openAgain(Executor starters) {
        return new RestartedGroups(replicas, activator, state, openers, timer).open(interrupted, starters);
    }

    @Override
    public CompletableFuture<Void> activate(PartitionReplica replica) {
        return activator.activate(replica);
    }

    @Override
    public CompletableFuture<Boolean> confirmHibernation(PartitionReplica replica) {
        return confirmations.confirm(replica);
    }

    /** Called when another or this node leads a group. Any thread. */
    public void onLeader(GroupId group, int node) {
        PartitionReplica replica = state.replica(group);
        if (replica != null && node != state.nodeId()) {
            replica.follows();
            activator.activated(group);
        }
    }

    /** Called when this node leads a group and accepts writes. Any thread. */
    public void onLeading(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica != null) {
            replica.leads();
            activator.activated(group);
        }
    }

    /** Called when this node leaves a group to the others, because its disk is sick. May block. */
    public void onStandAside(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica != null && state.disks().standsAsideHere(group)) {
            activator.giveUp(group);
            replica.standsAside();
        }
    }

    /** Called when a peer asks this node to open its replica, or to keep it open. */
    public CompletableFuture<ActivatedGroup> onActivate(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica == null || state.disks().participation(group) == Participation.NONE) {
            return CompletableFuture.completedFuture(ActivatedGroup.getDefaultInstance());
        }
        if (replica.isOpen()) {
            replica.use();
            return CompletableFuture.completedFuture(activated(replica));
        }
        CompletableFuture<ActivatedGroup> result = new CompletableFuture<>();
        run(() -> {
            try {
                replicas.open(replica, true);
                result.complete(activated(replica));
            } catch (IOException | RuntimeException e) {
                LOG.debug("{} cannot be activated: {}", group, e.getMessage());
                result.complete(ActivatedGroup.getDefaultInstance());
            }
        });
        return result;
    }

    private static ActivatedGroup activated(PartitionReplica replica) {
        return ActivatedGroup.newBuilder()
                .setOpen(replica.isOpen())
                .setLeaderNode(replica.group().leaderNode())
                .setLastEntry(LocalReplicas.lastEntry(replica.group().logEnd()))
                .build();
    }

    /** Called when a peer asks this node's replica to start an election. */
    public void onStand(GroupId group) {
        PartitionReplica replica = state.replica(group);
        if (replica != null) {
            run(() -> replica.group().elect());
        }
    }

    /** Called when a leader wants to hibernate a group. Returns whether this member agrees. */
    public boolean onHibernate(GroupId group, long term, EntryId end) {
        return hibernator.onHibernate(group, term, end);
    }

    private void run(Runnable task) {
        ThreadPools.tryExecute(openers, task);
    }
}
