package io.holdfast.node.placement;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.MemberStep;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.ConfirmReplicasCommand;
import io.holdfast.internal.v1.ConfirmedReplicas;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.DamagedReplicas;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.Successors.Fitness;
import io.holdfast.node.replica.WantedGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the members of groups that this node leads to those in the metadata, one step at a time, and confirms the result to the metadata.
 * If the leader itself must leave, it transfers its leadership to a member that stays, which continues. The reconciler calls it, on one
 * thread.
 *
 * <p>After a change is confirmed, nodes that are no longer assigned delete their replicas. No member may then be added because of outdated
 * metadata. Two rules ensure this (docs/design/cluster.md). First, a leader takes no step before it has read the current metadata in its term.
 * Second, it confirms a change only after a majority of the group has confirmed its leadership, and it must know of the change before it
 * asks for that.
 *
 * <p>An intact replica never leaves in favour of damaged ones. A damaged leader resigns, so that copies come from an intact replica. A
 * member leaves only together with, or after, a new one whose copy was verified, or after the leader has verified its own replica.
 */
final class MemberChanges {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
    /** Most changes in progress, because each may copy a whole partition. */
    private static final int CHANGING_MAX = 8;

    private static final Duration HANDOVER_PATIENCE = Duration.ofSeconds(1);
    private static final Duration METADATA_PATIENCE = Duration.ofSeconds(10);

    private final Peer self;
    private final MetadataClient metadata;
    private final ClusterState state;
    private final DamagedReplicas damaged;
    private final Executor verifiers;
    private final Set<GroupId> resigning = ConcurrentHashMap.newKeySet();

    /** Groups in which the change in progress has verified the data of a member that stays. */
    private final Set<GroupId> verified = ConcurrentHashMap.newKeySet();

    private final Set<GroupId> changing = ConcurrentHashMap.newKeySet();
    /** The metadata version that was read for a group, and the term of its leader at that time. */
    private final Map<GroupId, Fresh> fresh = new ConcurrentHashMap<>();

    private final Map<GroupId, Long> toRead = new HashMap<>();
    private final Set<GroupId> checking = ConcurrentHashMap.newKeySet();
    private final Map<GroupId, Long> toConfirm = new ConcurrentHashMap<>();
    private volatile boolean reading;
    private volatile boolean confirming;

    private record Fresh(long term, long version) {}

    /** @param verifiers threads that may be busy for long, because they read whole replicas */
    MemberChanges(Peer self, MetadataClient metadata, ClusterState state, Executor verifiers) {
        this.state = state;
        this.damaged = state.damaged();
        this.verifiers = verifiers;
        this.self = self;
        this.metadata = metadata;
    }

    /**
     * Takes the next step for a partition's group, if this node leads it and a step is needed.
     *
     * @param image the metadata from which {@code wanted} was derived
     */
    void keep(PartitionReplica replica, MetadataImage image, WantedGroup wanted) {
        ReplicatedGroup group = replica.group();
        if (!group.isLeader() || wanted.isReached(group.members())) {
            verified.remove(group.group());
        }
        if (resignIfDamaged(group, wanted.members())
                || !isToBeKept(group, wanted.members(), replica.commands()::nudge)) {
            return;
        }
        if (!wanted.isMembers(group.members())) {
            Fresh read = fresh.get(group.group());
            if (read == null || read.term != group.term()) {
                toRead.put(group.group(), group.term());
            } else if (image.version() >= read.version) {
                step(replica, wanted.members());
            }
        } else if (wanted.unconfirmedChange() != 0 && checking.add(group.group())) {
            confirmIfStillLeading(group, wanted);
        }
    }

    /** Takes the next step for the metadata group, if this node leads it and a step is needed. */
    void keepMetadata(ReplicatedGroup group, List<Peer> voters, Runnable nudge) {
        if (isToBeKept(group, voters, nudge) && !Peer.names(group.members()).equals(Peer.names(voters))) {
            if (!leaves(group, voters) && changing.size() < CHANGING_MAX) {
                List<Peer> next = next(group, group.members(), voters);
                if (!Peer.names(next).equals(Peer.names(group.members()))) {
                    carryOut(group, changeTo(group, next), () -> group.setMembers(next));
                }
            }
        }
    }

    /** Returns whether this node leads with a damaged replica, and an intact one takes over. */
    private boolean resignIfDamaged(ReplicatedGroup group, List<Peer> desired) {
        if (!group.isLeader() || !damaged.here().containsKey(group.group())) {
            return false;
        }
        Peer staying = heir(group, desired);
        Peer heir = staying != null ? staying : heir(group, group.members());
        if (heir != null && resigning.add(group.group())) {
            LOG.info("{}: transferring leadership to {}, because this replica is damaged", group.group(), heir.name());
            group.resign(heir, HANDOVER_PATIENCE).whenComplete((ok, failure) -> resigning.remove(group.group()));
        }
        return heir != null;
    }

    /** @param nudge writes an entry that changes nothing. Without it, Ratis may not notice in an idle group that a new member has caught up */
    private boolean isToBeKept(ReplicatedGroup group, List<Peer> desired, Runnable nudge) {
        if (!group.isReadyLeader() || desired.isEmpty()) {
            return false;
        }
        if (changing.contains(group.group())) {
            nudge.run();
            return false;
        }
        return group.isSettled();
    }

    private void step(PartitionReplica replica, List<Peer> desired) {
        ReplicatedGroup group = replica.group();
        if (leaves(group, desired) || changing.size() >= CHANGING_MAX) {
            return;
        }
        List<Peer> now = group.members();
        List<Peer> next = next(group, now, desired);
        if (!Peer.names(now).containsAll(Peer.names(next))) {
            carryOut(
                    group,
                    changeTo(group, next),
                    () -> group.setMembers(next).thenRun(() -> verified.add(group.group())));
        } else if (next.size() == now.size() || damaged.here().containsKey(group.group())) {
            LOG.debug("{} waits for a node, or for an intact member that can lead", group.group());
        } else if (verified.contains(group.group())) {
            carryOut(group, changeTo(group, next), () -> group.setMembers(next));
        } else {
            carryOut(
                    group,
                    "verifying this replica before others are deleted",
                    () -> CompletableFuture.runAsync(() -> verify(replica), verifiers));
        }
    }

    /** A node can fail after the plan was made, so the leader checks the members again before each step. */
    private List<Peer> next(ReplicatedGroup group, List<Peer> now, List<Peer> desired) {
        Set<String> members = Peer.names(now);
        return MemberStep.next(
                now,
                desired,
                self,
                peer -> !state.isDown(peer.nodeId())
                        && (!members.contains(peer.name()) || group.isCaughtUp(peer.nodeId())));
    }

    private void verify(PartitionReplica replica) {
        try {
            replica.log().verify(true);
            verified.add(replica.group().group());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String changeTo(ReplicatedGroup group, List<Peer> next) {
        return "changing members from " + Peer.names(group.members()) + " to " + Peer.names(next);
    }

    /** Transfers the leadership if this node must leave and another member can take over. Returns whether it does. */
    private boolean leaves(ReplicatedGroup group, List<Peer> desired) {
        Peer heir = Peer.names(desired).contains(self.name()) ? null : heir(group, desired);
        if (heir != null) {
            carryOut(
                    group,
                    "transferring leadership to " + heir.name(),
                    () -> group.transferLeadership(heir, HANDOVER_PATIENCE));
        }
        return heir != null;
    }

    /** The fittest of the candidates that is another member, intact and caught up. */
    private @Nullable Peer heir(ReplicatedGroup group, List<Peer> candidates) {
        return Iterables.getFirst(Successors.among(state, group, candidates, Fitness.FULL), null);
    }

    private void carryOut(ReplicatedGroup group, String what, Supplier<CompletableFuture<Void>> step) {
        LOG.info("{}: {}", group.group(), what);
        changing.add(group.group());
        step.get().whenComplete((ok, failure) -> {
            changing.remove(group.group());
            if (failure != null) {
                LOG.info("{}: could not finish {}: {}", group.group(), what, failure.getMessage());
            }
        });
    }

    /** Confirms the change if this node still leads. The node already knows of the change when it asks the group. */
    private void confirmIfStillLeading(ReplicatedGroup group, WantedGroup wanted) {
        long term = group.term();
        group.confirmLeadership().whenComplete((ok, failure) -> {
            if (failure == null
                    && group.isReadyLeader()
                    && group.term() == term
                    && group.isSettled()
                    && wanted.isMembers(group.members())) {
                toConfirm.put(group.group(), wanted.unconfirmedChange());
            }
            checking.remove(group.group());
        });
    }

    /** Reads and confirms for all groups together. Call it after each round. */
    void flush() {
        if (!toRead.isEmpty() && !reading) {
            Map<GroupId, Long> terms = Map.copyOf(toRead);
            reading = true;
            metadata.current(METADATA_PATIENCE).whenComplete((image, failure) -> {
                if (failure == null) {
                    terms.forEach((group, term) -> fresh.put(group, new Fresh(term, image.version())));
                }
                reading = false;
            });
        }
        toRead.clear();
        if (!toConfirm.isEmpty() && !confirming) {
            confirm(Map.copyOf(toConfirm));
        }
    }

    private void confirm(Map<GroupId, Long> reached) {
        ConfirmReplicasCommand.Builder command = ConfirmReplicasCommand.newBuilder();
        reached.forEach((group, change) -> {
            toConfirm.remove(group, change);
            command.addConfirmed(ConfirmedReplicas.newBuilder()
                    .setTopicId(group.topicId())
                    .setPartition(group.partition())
                    .setChange(change));
        });
        confirming = true;
        metadata.submit(MetadataCommand.newBuilder().setConfirmReplicas(command).build(), METADATA_PATIENCE)
                .whenComplete((reply, failure) -> {
                    confirming = false;
                    if (failure != null) {
                        LOG.info(
                                "{} changes are not confirmed yet: {}",
                                command.getConfirmedCount(),
                                failure.getMessage());
                    }
                });
    }

    /** Called when the replica was removed from this node. */
    void forget(GroupId group) {
        fresh.remove(group);
        verified.remove(group);
    }
}
