package io.holdfast.node.placement;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.LastEntry;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.SealReplicaRequest;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.replica.ReplicaSeals;
import io.holdfast.node.replica.WantedGroup;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the hand-overs of this node's partitions (docs/design/engine-move.md). A leader pauses its partition, has all members sealed,
 * and reports that to the metadata. Each member then opens its replica as the metadata have decided. Nothing here is stored.
 *
 * <p>One thread calls {@link #step}; the movers do the blocking work.
 */
public final class HandOvers {
    private static final Logger LOG = LoggerFactory.getLogger(HandOvers.class);
    /** A leader gives up if the members are not sealed after this time. */
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    private static final long AGAIN_MS = 5;
    private static final long RELEASE_AGAIN_MS = 5_000;

    private final ReplicaSeals seals;
    private final ClusterState state;
    private final MetadataClient metadata;
    private final NodeChannels channels;
    private final Executor movers;
    private final Set<GroupId> opening = ConcurrentHashMap.newKeySet();
    private final Set<GroupId> releasing = ConcurrentHashMap.newKeySet();
    /** The undecided hand-overs of this node's partitions, as of {@link #version}. */
    private final Map<GroupId, Long> begun = new HashMap<>();
    /** The hand-overs that this node has led. Each gets one attempt. */
    private final Map<GroupId, Long> led = new HashMap<>();

    private long version;

    public HandOvers(
            ReplicaSeals seals, ClusterState state, MetadataClient metadata, NodeChannels channels, Executor movers) {
        this.seals = seals;
        this.state = state;
        this.metadata = metadata;
        this.channels = channels;
        this.movers = movers;
    }

    /** Takes the steps that are possible now. */
    void step() {
        for (PartitionReplica replica : seals.decided()) {
            if (releasing.add(replica.group().group())) {
                movers.execute(() -> release(replica));
            }
        }
        MetadataImage image = state.image();
        findBegun(image);
        begun.forEach((group, handOver) -> {
            PartitionReplica replica = state.replica(group);
            if (replica == null || seals.isSealed(group) || handOver.equals(led.get(group))) {
                return;
            }
            WantedGroup wanted = WantedGroup.of(image, group);
            if (isReadyToLead(replica.group(), wanted) && seals.hasRoomFor(replica)) {
                led.put(group, handOver);
                movers.execute(() -> lead(replica, handOver, wanted));
            } else if (replica.isOpen()) {
                activateIfFirst(replica);
            } else if (isFirst(group) && opening.add(group)) {
                movers.execute(() -> open(replica));
            }
        });
    }

    private void findBegun(MetadataImage image) {
        if (image.version() == version) {
            return;
        }
        version = image.version();
        begun.clear();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                PartitionAssignment partition = topic.getAssignments(p);
                if (partition.getHandOver() != 0) {
                    begun.put(MetadataImage.group(topic, p), partition.getHandOver());
                }
            }
        }
        led.keySet().retainAll(begun.keySet());
    }

    private boolean isFirst(GroupId group) {
        return state.placement(group).indexOf(state.nodeId()) == 0;
    }

    private void activateIfFirst(PartitionReplica replica) {
        if (isFirst(replica.group().group())) {
            replica.activate();
        }
    }

    private void open(PartitionReplica replica) {
        GroupId group = replica.group().group();
        try {
            seals.openToLeave(replica);
            replica.activate();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} cannot be opened for its hand-over: {}", group, e.getMessage());
        } finally {
            opening.remove(group);
        }
    }

    /** A partition pauses only if the hand-over is likely to succeed at once. */
    private boolean isReadyToLead(ReplicatedGroup group, WantedGroup wanted) {
        return group.isReadyLeader()
                && group.isSettled()
                && wanted.isReached(group.members())
                && wanted.members().stream()
                        .allMatch(member -> member.nodeId() == state.nodeId() || group.isCaughtUp(member.nodeId()));
    }

    // ---- the leader

    private void lead(PartitionReplica replica, long handOver, WantedGroup wanted) {
        GroupId group = replica.group().group();
        boolean isSealed = false;
        replica.pauseWrites();
        try {
            sealAll(replica, handOver, wanted, System.nanoTime() + PATIENCE.toNanos());
            isSealed = true;
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            LOG.info("{} stays on its engine for now: {}", group, e.getMessage() == null ? e : e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops
        } finally {
            replica.resumeWrites();
        }
        // If this is lost, the controller cancels the hand-over.
        metadata.submit(EngineMover.end(group, handOver, isSealed), PATIENCE).exceptionally(failure -> null);
    }

    /** The leader is last, because the others learn from it that the last entry is committed. */
    private void sealAll(PartitionReplica replica, long handOver, WantedGroup wanted, long deadline)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        ReplicatedGroup group = replica.group();
        // Proposals that began before the pause reach the log meanwhile.
        group.readBarrier().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        while (group.appliedIndex() != group.logEnd().index()) {
            waitBriefly(deadline, group.group(), handOver, "its last entries are not committed");
        }
        EntryId end = group.logEnd();
        // Read after the end. If the members change later, the log of this replica no longer ends there.
        if (!group.isSettled() || !wanted.isMembers(group.members())) {
            throw new IOException("its members change");
        }
        List<Peer> open = new ArrayList<>(wanted.members());
        open.removeIf(member -> member.nodeId() == state.nodeId());
        while (!sealOthers(open, group.group(), handOver, end, deadline)) {
            if (!group.logEnd().equals(end)) {
                throw new IOException("its log has received an entry");
            }
            waitBriefly(deadline, group.group(), handOver, "the members " + Peer.names(open) + " are not ready");
        }
        if (!seals.seal(replica, handOver, end)) {
            throw new IOException("its log has received an entry, or the hand-over was cancelled");
        }
    }

    /** Removes the members that are sealed from the list. Returns whether none is left. */
    private boolean sealOthers(List<Peer> open, GroupId group, long handOver, EntryId end, long deadline)
            throws IOException, InterruptedException, ExecutionException {
        SealReplicaRequest request = SealReplicaRequest.newBuilder()
                .setGroupId(ByteString.copyFrom(group.bytes()))
                .setHandOver(handOver)
                .setLastEntry(LastEntry.newBuilder().setTerm(end.term()).setIndex(end.index()))
                .build();
        long patienceMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
        Map<Peer, CompletableFuture<Boolean>> answers = new HashMap<>();
        for (Peer member : open) {
            answers.put(
                    member,
                    channels.ask(state.nodeAddress(member.nodeId()), patienceMs, stub -> stub.sealReplica(request))
                            .thenApply(answer -> answer.getIsSealed()
                                    && answer.getIncarnation().equals(member.incarnation())));
        }
        for (Map.Entry<Peer, CompletableFuture<Boolean>> answer : answers.entrySet()) {
            while (!answer.getValue().isDone()) { // the pause ends as soon as the hand-over is cancelled
                waitBriefly(
                        deadline, group, handOver, "member " + answer.getKey().name() + " does not answer");
            }
            if (answer.getValue().get()) {
                open.remove(answer.getKey());
            }
        }
        return open.isEmpty();
    }

    private void waitBriefly(long deadline, GroupId group, long handOver, String obstacle)
            throws IOException, InterruptedException {
        PartitionAssignment partition = state.image().partition(group);
        if (System.nanoTime() - deadline > 0 || partition == null || partition.getHandOver() != handOver) {
            throw new IOException(obstacle);
        }
        Thread.sleep(AGAIN_MS);
    }

    // ---- each member

    /** Called when a leader asks for a seal. Completes with whether the replica is sealed. Any thread. */
    public CompletableFuture<Boolean> onSeal(GroupId group, long handOver, EntryId end) {
        PartitionReplica replica = state.replica(group);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return replica != null && seals.seal(replica, handOver, end);
                    } catch (IOException e) {
                        LOG.info("{} cannot be sealed: {}", group, e.getMessage());
                        throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, String.valueOf(e.getMessage()));
                    }
                },
                movers);
    }

    private void release(PartitionReplica replica) {
        GroupId group = replica.group().group();
        try {
            seals.release(replica);
            releasing.remove(group);
            if (replica.isOpen()) {
                activateIfFirst(replica);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be opened after its hand-over, and is tried again: {}", group, e.toString());
            CompletableFuture.delayedExecutor(RELEASE_AGAIN_MS, TimeUnit.MILLISECONDS)
                    .execute(() -> releasing.remove(group));
        }
    }
}
