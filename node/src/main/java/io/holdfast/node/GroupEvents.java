package io.holdfast.node;

import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.Hibernation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Forwards the events of a node's Raft groups. Raft's threads call it, so it passes all work to other threads. */
final class GroupEvents implements GroupListener {
    private final ClusterState state;
    private final NodeThreads threads;
    private final DiskRoom room;
    private final Consumer<String> onFatal;
    private final CompletableFuture<Hibernation> hibernation = new CompletableFuture<>();

    GroupEvents(ClusterState state, NodeThreads threads, DiskRoom room, Consumer<String> onFatal) {
        this.state = state;
        this.threads = threads;
        this.room = room;
        this.onFatal = onFatal;
    }

    /** Delivers the events that have already happened, and all later ones. Called before any partition is opened. */
    void deliverTo(Hibernation receiver) {
        hibernation.complete(receiver);
    }

    @Override
    public void onLeader(GroupId group, int leaderNode) {
        threads.timer.execute(() -> state.leaderIs(group, leaderNode));
        hibernation.thenAcceptAsync(groups -> groups.onLeader(group, leaderNode), threads.leaderEvents);
    }

    @Override
    public void onLeading(GroupId group) {
        hibernation.thenAcceptAsync(groups -> groups.onLeading(group), threads.leaderEvents);
    }

    /** See {@link Hibernation#onStandAside}. */
    void onStandAside(GroupId group) {
        hibernation.thenAcceptAsync(groups -> groups.onStandAside(group), threads.leaderEvents);
    }

    @Override
    public void onDamage(GroupId group, String reason) {
        // A read can outlast its replica. Nothing would remove that report, and the node would never get the partition
        // again.
        if (!group.isPartition() || state.replica(group) != null) {
            state.damaged().add(group, reason);
        }
    }

    @Override
    public void onDiskFailure(GroupId group, Throwable cause) {
        stop("a disk operation failed in " + group, cause);
    }

    @Override
    public DiskRoom room() {
        return room;
    }

    void onJournalFailure(Throwable cause) {
        stop("the journal of the partitions failed", cause);
    }

    private void stop(String what, Throwable cause) {
        onFatal.accept(what + ": " + cause.getMessage()
                + ". It is unknown which data reached the disk, so this process stops. The other replicas have everything"
                + " that was acknowledged");
    }
}
