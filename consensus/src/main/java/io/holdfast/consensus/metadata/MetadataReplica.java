package io.holdfast.consensus.metadata;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupFailure;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FollowMetadataRequest;
import io.holdfast.internal.v1.FollowMetadataResponse;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RegisterNodeCommand;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metadata on this node. A node that votes in the metadata group has a full replica of it. On other nodes, the replica waits to become
 * a member, and the node gets the metadata from others through {@link #follow}. Any thread; failures are {@link Refusal}s.
 */
public final class MetadataReplica {
    private static final long WAIT_MS_MAX = 5_000;

    private final Peer self;
    private final ReplicatedGroup group;
    private final FollowedMetadata followed;
    private final Executor requests;
    private final Supplier<MetadataMachine> machines;
    private final Set<CompletableFuture<Void>> followers = ConcurrentHashMap.newKeySet();
    private volatile MetadataMachine machine;
    private volatile List<Peer> openedWith;

    private MetadataReplica(
            Peer self,
            ReplicatedGroup group,
            List<Peer> openedWith,
            FollowedMetadata followed,
            Executor requests,
            Function<Runnable, MetadataMachine> machines) {
        this.self = self;
        this.group = group;
        this.openedWith = openedWith;
        this.followed = followed;
        this.requests = requests;
        this.machines = () -> machines.apply(this::onNews);
        this.machine = this.machines.get();
    }

    /**
     * Creates the replica, which is closed until {@link #open}.
     *
     * @param self this node
     * @param members the first voters of a new group; if this node is not one of them, the current voters
     * @param installer copies checkpoints, and stores the metadata that other nodes have sent
     * @param requests answers nodes that follow
     * @param onChange is called with each new image, and possibly with older ones, on the thread that created it; must not block
     */
    public static MetadataReplica create(
            GroupHost groups,
            Peer self,
            List<Peer> members,
            StateTables tables,
            CheckpointSource source,
            GroupListener listener,
            Executor installer,
            Executor requests,
            Consumer<MetadataImage> onChange)
            throws IOException {
        MetadataReplica replica = new MetadataReplica(
                self,
                groups.closed(GroupId.METADATA, ClosedState.neverOpened(members)),
                members,
                new FollowedMetadata(tables, System::nanoTime, onChange, installer),
                requests,
                onNews -> new MetadataMachine(tables, source, listener, installer, onChange, onNews));
        replica.followed.load();
        return replica;
    }

    /** Opens the replica. If its files are damaged, it {@link #stopFor stops} instead. Blocks. */
    public void open() throws IOException {
        try {
            group.open(openedWith, machine);
        } catch (DamagedLogException e) {
            stopFor(e);
        }
    }

    /** Leaves the replica closed, because it may have lost entries or votes. The node follows the voters from its checkpoint on. */
    public void stopFor(DamagedLogException damage) throws IOException {
        followed.continueFromCheckpoint();
        machine.withdraw(damage);
    }

    /** Whether the replica takes no part in its group until it is {@link #startAgain started again}. */
    public boolean isDamaged() {
        return machine.damage() != null;
    }

    /** Opens a damaged replica whose Raft log and votes were replaced. It waits until these voters add it. Blocks. */
    public void startAgain(List<Peer> voters) throws IOException {
        MetadataMachine fresh = machines.get();
        group.open(voters, fresh);
        openedWith = voters;
        machine = fresh;
    }

    /**
     * Opens the replica again if it has stopped, which happens when a member was removed from the group. The replica then continues
     * with the role that its log gives it. Blocks.
     */
    public void reopenIfStopped() throws IOException {
        if (!group.isAlive() && !isDamaged()) {
            group.close();
            machine = machines.get();
            open();
        }
    }

    public Peer self() {
        return self;
    }

    public ReplicatedGroup group() {
        return group;
    }

    public @Nullable String damage() {
        return machine.damage() != null ? machine.damage() : group.isAlive() ? null : "the replica has stopped";
    }

    /** The latest image on this node. It can be older than the current metadata, but never differs from their history. */
    public MetadataImage image() {
        MetadataImage applied = machine.image();
        MetadataImage told = followed.image();
        return told.version() > applied.version() ? told : applied;
    }

    /** Raft index of the last command that the image includes. */
    public long appliedIndex() {
        return Math.max(machine.lastApplied().index(), followed.index());
    }

    /** The last entry that the replica has applied; null if its checkpoint includes that entry. */
    public @Nullable EntryId appliedAfterCheckpoint() {
        return machine.appliedAfterCheckpoint();
    }

    /** The voters that this node knows. */
    public List<Peer> voters() {
        return followed.votersIndex() > group.membersIndex() ? followed.voters() : group.members();
    }

    /** Whether this node votes in the metadata group, according to its own replica. */
    public boolean votes() {
        return !isDamaged() && Peer.names(group.members()).contains(self.name());
    }

    /** Whether this node's own replica receives the metadata. If not, the node must ask others and {@link #take} their answers. */
    public boolean isLed() {
        return votes() && group.leaderNode() != 0 && damage() == null;
    }

    /** The node that leads the metadata group; 0 if unknown. */
    public int leaderNode() {
        return isLed() ? group.leaderNode() : followed.leaderNode();
    }

    public long term() {
        return Math.max(group.term(), followed.term());
    }

    // ---- nodes that do not vote, and their requests

    /** Creates a request for the changes since the last answer. */
    public FollowMetadataRequest.Builder whatIsNew() {
        return FollowMetadataRequest.newBuilder()
                .setAppliedIndex(followed.index())
                .setLeaderNode(followed.leaderNode());
    }

    /** Applies the answer of another node, except for what is already known. Threads take turns. */
    public void take(FollowMetadataResponse answer) throws IOException {
        followed.take(answer);
    }

    /** Stores the present image durably, so that the next start begins with it or a later one. Blocks. */
    public void storeImage() throws IOException {
        followed.store();
        machine.checkpoint();
    }

    /** Stores the metadata received from other nodes durably. */
    public void storeTold() throws IOException {
        followed.store();
    }

    /**
     * Answers a node that does not vote: as soon as there are changes, or after its wait time. If it asks for the current state, answers
     * after a read barrier.
     */
    public CompletableFuture<FollowMetadataResponse> follow(FollowMetadataRequest request) {
        if (request.getCurrent()) {
            return current().thenApply(image -> answer(request));
        }
        CompletableFuture<Void> news = new CompletableFuture<>();
        followers.add(news);
        if (group.appliedIndex() > request.getAppliedIndex() || leaderNode() != request.getLeaderNode()) {
            news.complete(null);
        }
        return news.completeOnTimeout(null, Math.min(request.getWaitMs(), WAIT_MS_MAX), TimeUnit.MILLISECONDS)
                .thenApplyAsync(
                        ok -> {
                            followers.remove(news);
                            return answer(request);
                        },
                        requests);
    }

    private void onNews() {
        followers.forEach(news -> news.complete(null));
    }

    private FollowMetadataResponse answer(FollowMetadataRequest request) {
        FollowMetadataResponse.Builder answer = machine.after(request.getAppliedIndex())
                .setLeaderNode(leaderNode())
                .setTerm(term())
                .setVotersIndex(Math.max(followed.votersIndex(), group.membersIndex()))
                .setVotes(votes() && damage() == null);
        for (Peer voter : voters()) {
            answer.addVoters(MetadataImage.row(voter));
        }
        return answer.build();
    }

    // ---- nodes that vote

    /** The image with everything that was committed before this call. Any voter can answer, but the group needs a leader. */
    public CompletableFuture<MetadataImage> current() {
        CompletableFuture<MetadataImage> result = new CompletableFuture<>();
        group.readBarrier().whenComplete((ok, failure) -> {
            if (failure == null) {
                result.complete(image());
            } else {
                result.completeExceptionally(refusal(failure));
            }
        });
        return result;
    }

    /** Commits a command. Only the leader accepts it; other nodes refuse and name the leader. */
    public CompletableFuture<MetadataReply> submit(MetadataCommand command) {
        CompletableFuture<MetadataReply> result = new CompletableFuture<>();
        NewEntry entry = new NewEntry(ByteBuffer.wrap(command.toByteArray()), null);
        group.propose(entry).whenComplete((reply, failure) -> {
            if (failure != null) {
                result.completeExceptionally(refusal(failure));
                return;
            }
            try {
                result.complete(MetadataReply.parseFrom(reply));
            } catch (InvalidProtocolBufferException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private Refusal refusal(Throwable failure) {
        return GroupFailure.refusal(group, image()::apiAddress, failure);
    }

    /** Writes an entry that changes nothing, by registering a node again with the same values. Leader only. */
    public void nudge(NodeRow registered) {
        submit(MetadataCommand.newBuilder()
                .setNowMs(WallClock.millis())
                .setRegisterNode(RegisterNodeCommand.newBuilder().setNode(registered))
                .build());
    }

    /** Streams the image to a replica that is far behind. */
    public void sendCheckpoint(long minIndex, Consumer<FetchCheckpointResponse> part) throws IOException {
        machine.sendCheckpoint(minIndex, part);
    }
}
