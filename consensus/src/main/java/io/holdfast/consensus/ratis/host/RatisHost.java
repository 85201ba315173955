package io.holdfast.consensus.ratis.host;

import com.google.common.base.Throwables;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.memory.MeasuredMemory;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.raft.ClosedLog;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.ClosedRatisLog;
import io.holdfast.consensus.ratis.DivisionInternals;
import io.holdfast.consensus.ratis.RatisIds;
import io.holdfast.consensus.ratis.RatisMachine;
import io.holdfast.consensus.ratis.UnappliedEntries;
import io.holdfast.consensus.ratis.UncachedEntryIds;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.consensus.ratis.files.RaftLogFiles;
import io.holdfast.consensus.ratis.journal.GroupLogStore;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.consensus.ratis.transport.RaftTransport;
import io.holdfast.consensus.ratis.transport.TransportSettings;
import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.consensus.ratis.transport.TransportType;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import io.netty.channel.Channel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Runs the Raft groups of a node on Ratis. A Ratis server opens its groups one after the other, and mostly waits for the disk meanwhile.
 * Many groups are therefore distributed to several servers, which share one transport.
 */
public final class RatisHost implements GroupHost, Closeable {
    private static final int SERVERS_FOR_MANY = 4;
    private static final long REQUEST_TIMEOUT_MS = 3_000;
    private static final long HEARTBEAT_TICK_MS = 50;

    private final Peer self;
    private final Path storage;
    private final RaftTransport transport;
    private final RaftProps properties;
    private final List<RaftServer> servers = new ArrayList<>();
    private final int entryBytesMax;
    private final long writeBufferBytes;
    private final MeasuredMemory writeBuffers;
    private final MemoryShare entryMemory;
    private final AtomicLong committedEntryBytes = new AtomicLong();
    private final RatisJournal journal;
    /** Null while the metadata group is closed. Only its log is in Ratis' files. */
    private volatile @Nullable FileLogFlushes metadataFlushes;

    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final Map<GroupId, StateMachine> machines = new ConcurrentHashMap<>();
    private final Map<Long, Consumer<Channel>> otherProtocols = new ConcurrentHashMap<>();
    /** The open groups. The transport accepts no messages for others. */
    private final Map<GroupId, RatisGroup> accepted = new ConcurrentHashMap<>();
    /** Groups that open share it, and the host takes it alone to close: Ratis cannot close a group that is half open. */
    private final ReadWriteLock opening = new ReentrantReadWriteLock();

    private volatile Predicate<String> removedPeers = name -> false;
    private volatile Consumer<Channel> onSocket = socket -> {};

    /** Creates a host for many groups, whose connections to other nodes are not encrypted and name no cluster. It has its own budget. */
    public RatisHost(Peer self, String bindHost, int bindPort, Path storage, RaftSettings settings) throws IOException {
        this(
                self,
                "",
                bindHost,
                bindPort,
                storage,
                settings,
                true,
                null,
                MemoryBudget.ofThisHeap(),
                new RatisJournal.Setup(
                        JournalSettings.ofSize(64 << 20, Duration.ofDays(1)), reportedByTheReplicas -> {}));
    }

    /**
     * @param clusterId nodes that name another cluster are refused
     * @param storage folder of the groups' Raft logs
     * @param bindHost address on which the Raft port listens
     * @param isForMany whether there will be more than a few groups
     * @param tls null if connections to other nodes are not encrypted
     */
    public RatisHost(
            Peer self,
            String clusterId,
            String bindHost,
            int bindPort,
            Path storage,
            RaftSettings settings,
            boolean isForMany,
            @Nullable TransportTls tls,
            MemoryBudget memory,
            RatisJournal.Setup journal)
            throws IOException {
        this.self = self;
        this.storage = storage;
        this.entryBytesMax = settings.entryBytesMax();
        this.writeBufferBytes = RaftProps.writeBufferBytes(settings);
        this.writeBuffers = new MeasuredMemory(memory.share(MemoryUse.RAFT_BUFFERS));
        this.entryMemory = memory.share(MemoryUse.RAFT_CACHE);
        UncachedEntryIds.install();
        DurableDirectory.create(storage);
        this.journal = new RatisJournal(storage, journal, memory.share(MemoryUse.RAFT_INDEX), this::runBlocking);
        Path nothing = storage.resolve("none");
        DurableDirectory.create(nothing);
        properties = RaftProps.of(settings, nothing);
        transport = new RaftTransport(new TransportSettings(
                RatisIds.of(self),
                clusterId,
                this::serverOf,
                bindHost,
                bindPort,
                4 * entryBytesMax + NewEntry.LARGE_PAYLOAD_BYTES,
                REQUEST_TIMEOUT_MS,
                Math.min(HEARTBEAT_TICK_MS, settings.electionTimeoutMin().toMillis() / 8),
                settings.electionTimeoutMax().toMillis(),
                id -> participation(id) != Participation.NONE,
                id -> participation(id) == Participation.FULL,
                id -> accepted(id).map(RatisGroup::graceMs).orElse(0L),
                name -> removedPeers.test(name),
                otherProtocols,
                socket -> onSocket.accept(socket),
                tls));
        Parameters parameters = TransportType.use(properties, transport);
        for (int i = 0; i < (isForMany ? SERVERS_FOR_MANY : 1); i++) {
            servers.add(RaftServer.newBuilder()
                    .setServerId(RatisIds.of(self))
                    .setProperties(properties)
                    .setParameters(parameters)
                    .setStateMachineRegistry(this::machineOf)
                    .build());
        }
        properties.setStorage(storage);
        RaftProps.endWaitAfterStepDown(properties);
    }

    private Participation participation(RaftGroupId group) {
        return accepted(group).map(RatisGroup::participation).orElse(Participation.NONE);
    }

    private Optional<RatisGroup> accepted(RaftGroupId group) {
        return Optional.ofNullable(accepted.get(RatisIds.group(group)));
    }

    void runBlocking(Runnable task) {
        transport.workers().execute(task);
    }

    int entryBytesMax() {
        return entryBytesMax;
    }

    private StateMachine machineOf(RaftGroupId group) {
        StateMachine machine = machines.get(RatisIds.group(group));
        if (machine == null) {
            throw new IllegalStateException("no state machine for Raft group " + group);
        }
        return machine;
    }

    private RaftServer serverOf(RaftGroupId group) {
        return servers.get(Math.floorMod(group.getUuid().hashCode(), servers.size()));
    }

    /** Accepts connections of another protocol on the Raft port: those that begin with this preamble, which is removed. */
    public void serve(long preamble, Consumer<Channel> protocol) {
        otherProtocols.put(preamble, protocol);
    }

    /** Refuses the requests of the peers with these names. */
    public void refuse(Predicate<String> removed) {
        removedPeers = removed;
    }

    /** The listener gets the port before it is bound, and each connection to another node before it is made. Call it before a group opens. */
    public void onSocket(Consumer<Channel> listener) {
        onSocket = listener;
    }

    /** Accepts connections of other nodes from now on. */
    public void start() throws IOException {
        for (RaftServer server : servers) {
            server.start();
        }
        transport.listen();
    }

    /** Lengthens the timeouts that all groups share. Pass the longest {@link ReplicatedGroup#setGraceMs grace} of a group. */
    public void setGraceMs(long graceMs) {
        properties.setGraceMs(graceMs);
        transport.setGraceMs(graceMs);
    }

    /** Notices if the log of the metadata waits for a flush. Call it about once a second. */
    public void checkFlushes() {
        Optional.ofNullable(metadataFlushes).ifPresent(FileLogFlushes::check);
    }

    @Override
    public boolean exists(GroupId group) {
        return RaftFolder.hasVote(folder(group));
    }

    public JournalHealth journalHealth() {
        return journal.health();
    }

    GroupLogStore store(GroupId group) {
        return journal.storeOf(group);
    }

    /** The folder of a group's Raft log and votes. */
    private Path folder(GroupId group) {
        return RaftFolder.of(storage, group);
    }

    /** The Raft log of the metadata in the folder of a host that does not run. It is never in the journal. */
    public static ClosedLog metadataLog(Path storage) {
        return new ClosedRatisLog(
                (index, to) -> RaftLogFiles.forEachAfter(RaftFolder.of(storage, GroupId.METADATA), index, to));
    }

    @Override
    public boolean hasSharedLog() {
        return false;
    }

    /** Until its log has an entry with members, Ratis uses those with which the replica is opened. */
    @Override
    public ByteBuffer adopt(GroupId group, ClosedState state) throws IOException {
        delete(group);
        RaftFolder.create(folder(group), state.term(), RatisIds.of(self));
        return ByteBuffer.allocate(0);
    }

    @Override
    public ReplicatedGroup closed(GroupId group, ClosedState closedState) {
        RaftServer server = serverOf(RatisIds.of(group));
        return new RatisGroup(
                this, group, self, new RatisRequests(server, group, self, clientId, callIds), closedState);
    }

    // ---- called by the groups

    /** See {@link ReplicatedGroup#open}. */
    RaftServer.Division open(GroupId group, List<Peer> peers, GroupMachine machine) throws IOException {
        List<RaftPeer> raftPeers = new ArrayList<>();
        peers.forEach(peer -> raftPeers.add(RatisIds.withAddress(peer)));
        RatisMachine running =
                new RatisMachine(machine, new UnappliedEntries(entryMemory, committedEntryBytes), store(group));
        machines.put(group, running);
        boolean format = !exists(group);
        if (format) {
            delete(group); // the remains of an interrupted creation or deletion
        } else {
            RaftFolder.forgetFirstMembers(folder(group));
        }
        RaftServer server = serverOf(RatisIds.of(group));
        opening.readLock().lock();
        try {
            await(server.groupManagementAsync(GroupManagementRequest.newAdd(
                    clientId,
                    RatisIds.of(self),
                    callIds.incrementAndGet(),
                    RaftGroup.valueOf(RatisIds.of(group), raftPeers),
                    format)));
        } catch (IOException e) {
            machines.remove(group);
            running.closeAfter(e, folder(group));
            store(group).closed();
            throw explained(group, running, e);
        } finally {
            opening.readLock().unlock();
        }
        RaftServer.Division division = server.getDivision(RatisIds.of(group));
        DivisionInternals.answerDirectly(division);
        DivisionInternals.stopPolling(division);
        if (!group.isPartition()) {
            metadataFlushes = new FileLogFlushes(division.getRaftLog(), folder(group));
            writeBuffers.set(writeBufferBytes);
        }
        return division;
    }

    private IOException explained(GroupId group, RatisMachine running, IOException failedStart) {
        DamagedLogException damage = DamagedLogException.in(failedStart);
        if (damage == null && exists(group)) {
            damage = RaftFolder.findDamage(folder(group));
        }
        if (damage != null) {
            return damage;
        }
        return running.getLifeCycleState() == LifeCycle.State.RUNNING // Ratis opens the log after the machine
                ? new IOException(
                        "cannot read the Raft log in " + folder(group) + ": "
                                + Throwables.getRootCause(failedStart).getMessage(),
                        failedStart)
                : failedStart;
    }

    /** Accepts messages for an open group from now on. */
    void accept(RatisGroup replica) {
        accepted.put(replica.group(), replica);
    }

    /** Closes the local replica. Its Raft log and votes stay on disk. */
    void close(GroupId group) throws IOException {
        accepted.remove(group);
        RaftServer server = serverOf(RatisIds.of(group));
        LogEviction.end(server, RatisIds.of(group));
        await(server.groupManagementAsync(GroupManagementRequest.newRemove(
                clientId, RatisIds.of(self), callIds.incrementAndGet(), RatisIds.of(group), false, false)));
        machines.remove(group);
        if (!group.isPartition()) {
            metadataClosed();
        }
        store(group).closed();
    }

    private void metadataClosed() {
        Optional.ofNullable(metadataFlushes).ifPresent(FileLogFlushes::close);
        metadataFlushes = null;
        writeBuffers.set(0);
    }

    /** Deletes the Raft log and votes of a closed replica. */
    void delete(GroupId group) throws IOException {
        store(group).delete();
        if (Files.exists(folder(group))) {
            DurableDirectory.deleteTree(folder(group));
            DurableDirectory.force(storage);
        }
    }

    private static void await(CompletableFuture<RaftClientReply> future) throws IOException {
        try {
            RaftClientReply reply = future.join();
            if (reply.getException() != null) {
                throw reply.getException();
            }
        } catch (CompletionException e) {
            Throwable cause = FutureFailures.of(e);
            throw new IOException(cause.getMessage(), cause);
        }
    }

    @Override
    public void close() throws IOException {
        opening.writeLock().lock();
        try {
            for (RaftServer server : servers) {
                for (RaftGroupId group : server.getGroupIds()) {
                    accepted.remove(RatisIds.group(group));
                    LogEviction.end(server, group);
                }
                server.close();
            }
        } finally {
            opening.writeLock().unlock();
        }
        metadataClosed();
        transport.stop();
        journal.close();
    }
}
