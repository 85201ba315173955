package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.storage.journal.JournalSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.jspecify.annotations.Nullable;

/** A Raft group of three in this process, over real connections. */
public final class RaftTrio implements Closeable {
    private static final long SECONDS_MAX = 120;
    private static final long LOOK_MS = 50;
    private static final int LOOKS_PER_ELECTION = 20;
    private static final List<DatagramSocket> RESERVED_PORTS = new CopyOnWriteArrayList<>();

    private record Member(
            RatisHost host, Peer peer, ReplicatedGroup replica, AtomicReference<@Nullable EntryId> disk) {}

    /** Where the members keep their Raft logs. */
    enum Logs {
        FILES,
        JOURNAL;

        /** The log of the metadata never moves to the journal. */
        GroupId group() {
            return this == FILES ? GroupId.METADATA : GroupId.ofPartition(7, 0);
        }
    }

    /** The leader first. */
    private final List<Member> members = new ArrayList<>();

    private final List<Peer> peers;

    public RaftTrio(Path folder, Duration electionTimeout) throws IOException, InterruptedException {
        this(folder, electionTimeout, Logs.FILES);
    }

    RaftTrio(Path folder, Duration electionTimeout, Logs logs) throws IOException, InterruptedException {
        this(folder, electionTimeout, 3, logs);
        awaitReadable(replica(1));
        awaitReadable(replica(2));
    }

    /** @param open how many are open at first; the others come last */
    public RaftTrio(Path folder, Duration electionTimeout, int open) throws IOException, InterruptedException {
        this(folder, electionTimeout, open, Logs.FILES);
    }

    RaftTrio(Path folder, Duration electionTimeout, int open, Logs logs) throws IOException, InterruptedException {
        this(folder, settings(electionTimeout, 4 << 20, 1_000_000), open, logs.group(), MemoryBudget.ofThisHeap());
    }

    /** Checkpoints only when asked for. */
    public static RaftSettings settings(Duration electionTimeout, long logSegmentBytes, long logEntriesKept) {
        return new RaftSettings(
                electionTimeout, electionTimeout.multipliedBy(2), 1 << 20, 1_000_000, logSegmentBytes, logEntriesKept);
    }

    public RaftTrio(Path folder, RaftSettings settings, int open) throws IOException, InterruptedException {
        this(folder, settings, open, GroupId.METADATA, MemoryBudget.ofThisHeap());
    }

    /** @param memory one for all members */
    RaftTrio(Path folder, RaftSettings settings, int open, GroupId group, MemoryBudget memory)
            throws IOException, InterruptedException {
        List<Peer> peers = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            peers.add(new Peer(node, "i", "127.0.0.1:" + freePort()));
        }
        for (Peer peer : peers) {
            int port = Integer.parseInt(peer.address().substring(peer.address().indexOf(':') + 1));
            RatisHost host = new RatisHost(
                    peer,
                    "",
                    "127.0.0.1",
                    port,
                    folder.resolve("node-" + peer.nodeId()),
                    settings,
                    true,
                    null,
                    memory,
                    new RatisJournal.Setup(JournalSettings.ofSize(1 << 20, Duration.ofDays(1)), failure -> {}));
            host.start();
            ReplicatedGroup replica = host.closed(group, ClosedState.neverOpened(peers));
            AtomicReference<@Nullable EntryId> disk = new AtomicReference<>();
            members.add(new Member(host, peer, replica, disk));
            if (members.size() <= open) {
                replica.open(peers, new Forgetful(disk, () -> null));
            }
        }
        this.peers = peers;
        awaitLeader();
        members.sort(Comparator.comparing(member -> !member.replica.isReadyLeader()));
    }

    /**
     * Until one leads; the first if nobody becomes impatient before, and its first connections are soon there. Else the
     * others try in turn: who has lost an election is in a term that it has no entry of, and Ratis refuses to begin another
     * one for it.
     */
    void awaitLeader() throws InterruptedException {
        AtomicInteger looks = new AtomicInteger();
        await(() -> {
            int look = looks.getAndIncrement();
            if (look % LOOKS_PER_ELECTION == 0) {
                replica(look / LOOKS_PER_ELECTION % members.size()).elect();
            }
            return members.stream().anyMatch(member -> member.replica.isReadyLeader());
        });
    }

    /**
     * A port below those of outgoing connections, which no other call returns while this process lives. The caller binds it later, and
     * again after each restart. Meanwhile a UDP socket with the same number reserves it, also against the tests of other processes.
     */
    public static int freePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_000);
            try {
                RESERVED_PORTS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (IOException e) {
                // taken: try another
            }
        }
    }

    /** Until it has a connection to the leader. */
    private static void awaitReadable(ReplicatedGroup follower) throws InterruptedException {
        await(() -> {
            try {
                get(follower.readBarrier());
                return true;
            } catch (Exception e) {
                return false;
            }
        });
    }

    public ReplicatedGroup leader() {
        return replica(0);
    }

    /** @param ordinal 0 for the leader */
    ReplicatedGroup replica(int ordinal) {
        return members.get(ordinal).replica;
    }

    /** Opens one that is not open. */
    void open(int ordinal) throws IOException {
        open(ordinal, null);
    }

    /** As {@link #open(int)}; it receives this checkpoint when it has to copy one. */
    void open(int ordinal, @Nullable EntryId copied) throws IOException {
        Member member = members.get(ordinal);
        member.replica.open(peers, new Forgetful(copied));
    }

    /** Opens a member as it was when it hibernated. It receives the leader's checkpoint when it has to copy one. */
    void openAgain(int ordinal) throws IOException {
        Member member = members.get(ordinal);
        member.replica.open(
                peers, new Forgetful(member.disk, () -> members.get(0).disk.get()));
    }

    void closeLeader() throws IOException {
        members.get(0).host.close();
    }

    void closeFollowers() throws IOException {
        closeFollower(1);
        closeFollower(2);
    }

    void closeFollower(int ordinal) throws IOException {
        members.get(ordinal).host.close();
    }

    /** Tells a follower, in the leader's name, that its log begins with its last entry: what is before should be copied. */
    void tellToInstall(int ordinal) throws IOException {
        tellToInstall(ordinal, leader().logEnd().index());
    }

    /** @param firstInLog entry of the leader's present term with which its log begins */
    InstallSnapshotReplyProto tellToInstall(int ordinal, long firstInLog) throws IOException {
        return tellToInstall(ordinal, firstInLog, leader().term(), null);
    }

    /**
     * @param term that the leader has, or had
     * @param configuration that comes along
     */
    InstallSnapshotReplyProto tellToInstall(
            int ordinal, long firstInLog, long term, @Nullable LogEntryProto configuration) throws IOException {
        Peer follower = members.get(ordinal).peer;
        RaftRpcRequestProto header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisIds.of(members.get(0).peer).toByteString())
                .setReplyId(RatisIds.of(follower).toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder()
                        .setId(RatisIds.of(leader().group()).toByteString()))
                .build();
        InstallSnapshotRequestProto.Builder told = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(term)
                .setNotification(InstallSnapshotRequestProto.NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(TermIndexProto.newBuilder()
                                .setTerm(leader().logEnd().term())
                                .setIndex(firstInLog)));
        if (configuration != null) {
            told.setLastRaftConfigurationLogEntryProto(configuration);
        }
        return InstallSnapshotReplyProto.parseFrom(
                RawCall.call(follower.address(), RawCall.INSTALL, told.build().toByteArray()));
    }

    /** As a request to copy a checkpoint has it: without a term. */
    static LogEntryProto configuration(long index, List<Peer> members) {
        RaftConfigurationProto.Builder peers = RaftConfigurationProto.newBuilder();
        members.forEach(member -> peers.addPeers(RatisIds.withAddress(member).getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setIndex(index)
                .setConfigurationEntry(peers)
                .build();
    }

    /** Those that it was made with, the leader first. */
    List<Peer> founders() {
        return members.stream().map(Member::peer).toList();
    }

    void hibernateLeader() throws IOException {
        hibernate(0);
    }

    /** Hibernates one: it keeps its Raft log and its votes. */
    void hibernate(int ordinal) throws IOException {
        replica(ordinal).close();
    }

    public static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
        }
    }

    public static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        for (Member member : members) {
            member.host.close();
        }
    }
}
