package io.holdfast.node.replica;

import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.HibernateGroupRequest;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hibernates groups; the counterpart of {@link GroupActivator}. The leader of an idle group asks each other member to close its replica. A
 * member agrees if its log is equal to the leader's, committed and applied. When all members have closed their replicas, the leader closes
 * its own. For Raft, a closed replica is a stopped one, so this cannot violate any guarantee. All members have the same log, so none has to
 * catch up later. Any thread.
 */
final class GroupHibernator {
    private static final Logger LOG = LoggerFactory.getLogger(GroupHibernator.class);
    private static final long ANSWER_MS = 1_000;
    private static final int HIBERNATING_MAX = 32;

    private final LocalReplicas replicas;
    private final ClusterState state;
    private final NodeChannels channels;
    private final GroupActivator activator;
    private final Executor openers;
    private final Set<GroupId> hibernating = ConcurrentHashMap.newKeySet();

    /** @param openers several threads that open and close replicas */
    GroupHibernator(
            LocalReplicas replicas,
            ClusterState state,
            NodeChannels channels,
            GroupActivator activator,
            Executor openers) {
        this.replicas = replicas;
        this.state = state;
        this.channels = channels;
        this.activator = activator;
        this.openers = openers;
    }

    /** Called when a leader wants to hibernate a group. Returns whether this member agrees. */
    boolean onHibernate(GroupId group, long term, EntryId end) {
        PartitionReplica replica = state.replica(group);
        if (replica == null
                || activator.isActivating(group)
                || !canHibernate(replica, term, end)
                || !hibernating.add(group)) {
            return false;
        }
        openers.execute(() -> {
            try {
                synchronized (replica) {
                    if (!activator.isActivating(group) && canHibernate(replica, term, end)) {
                        replicas.hibernate(replica);
                    }
                }
            } catch (IOException | RuntimeException e) {
                LOG.warn("{} cannot hibernate: {}", group, e.getMessage());
            } finally {
                hibernating.remove(group);
            }
        });
        return true;
    }

    private static boolean canHibernate(PartitionReplica replica, long term, EntryId end) {
        ReplicatedGroup handle = replica.group();
        return replica.isOpen()
                && replica.damage() == null
                && !handle.isLeader()
                && handle.isMember()
                && handle.term() == term
                && handle.appliedIndex() == end.index()
                && handle.logEnd().equals(end);
    }

    /** Hibernates an idle group that this node leads, unless many others are being hibernated. */
    void hibernate(PartitionReplica replica) {
        ReplicatedGroup handle = replica.group();
        GroupId group = handle.group();
        if (hibernating.size() >= HIBERNATING_MAX || !replica.writes().pause()) {
            return;
        }
        EntryId end = handle.logEnd();
        if (!handle.isAtPeace() || !hibernating.add(group)) {
            replica.writes().resume();
            return;
        }
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        for (int node : activator.otherNodes(handle.members())) {
            answers.add(askToHibernate(node, group, handle.term(), end));
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).whenComplete((ok, failure) -> {
            boolean all = failure == null && answers.stream().allMatch(CompletableFuture::join);
            openers.execute(() -> close(replica, all, end));
        });
    }

    private CompletableFuture<Boolean> askToHibernate(int node, GroupId group, long term, EntryId end) {
        HibernateGroupRequest request = HibernateGroupRequest.newBuilder()
                .setGroupId(UnsafeByteOperations.unsafeWrap(group.bytes()))
                .setTerm(term)
                .setLastEntry(LocalReplicas.lastEntry(end))
                .build();
        return channels.ask(state.nodeAddress(node), ANSWER_MS, stub -> stub.hibernateGroup(request))
                .thenApply(answer -> answer.getHibernates());
    }

    /**
     * Closes the leader's replica last. If a request arrived meanwhile or a member refused, the replica stays open and activates the
     * others.
     */
    private void close(PartitionReplica replica, boolean allHibernate, EntryId end) {
        ReplicatedGroup handle = replica.group();
        try {
            synchronized (replica) {
                if (allHibernate
                        && !replica.writes().hasWaiting()
                        && handle.isLeader()
                        && handle.logEnd().equals(end)) {
                    replicas.hibernate(replica);
                    LOG.debug("{} is hibernated at {}", handle.group(), end);
                } else {
                    replica.writes().resume();
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot hibernate: {}", handle.group(), e.getMessage());
            replica.writes().resume();
        } finally {
            hibernating.remove(handle.group());
        }
        if (!replica.isOpen() && replica.writes().hasWaiting()) {
            replica.activate();
        }
    }

    /**
     * Closes a replica that has no leader, to make room. If several nodes are full, each may have opened different groups, so that no group
     * has a majority. Without this step they would stay open without a leader, and block groups that could elect one.
     *
     * @return false if the replica is already being closed
     */
    boolean giveUp(PartitionReplica replica) {
        if (!hibernating.add(replica.group().group())) {
            return false;
        }
        openers.execute(() -> closeLeaderless(replica));
        return true;
    }

    private void closeLeaderless(PartitionReplica replica) {
        ReplicatedGroup handle = replica.group();
        try {
            synchronized (replica) {
                EntryId end = handle.logEnd();
                if (replica.isOpen()
                        && handle.leaderNode() == 0
                        && (end.equals(EntryId.NONE) || handle.appliedIndex() == end.index())) {
                    replicas.hibernate(replica);
                    LOG.info("{} found no leader, and is closed until it is needed again", handle.group());
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be closed: {}", handle.group(), e.getMessage());
        } finally {
            hibernating.remove(handle.group());
        }
    }
}
