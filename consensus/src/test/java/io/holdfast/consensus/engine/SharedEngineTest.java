package io.holdfast.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.engine.SharedTrio.Node;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Participation;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.storage.journal.JournalSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class SharedEngineTest {
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 20, 0, 8, 1 << 20);

    @TempDir
    Path folder;

    private SharedTrio trio;

    /** Starts the nodes, and returns the first of their groups. */
    private GroupId start(int groupCount, JournalSettings settings) throws IOException {
        trio = new SharedTrio(folder, groupCount, settings);
        trio.startAll();
        return trio.groups().get(0);
    }

    @AfterEach
    void stop() throws IOException {
        trio.close();
    }

    @Test
    void shouldApplyTheSameOnAllReplicas() throws Exception {
        GroupId group = start(2, SETTINGS);
        ReplicatedGroup leader = trio.awaitLeader(group).replica(group);
        List<String> texts = new ArrayList<>();
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            texts.add("text " + i);
            results.add(SharedTrio.propose(leader, "text " + i));
        }
        for (CompletableFuture<?> result : results) {
            RaftTrio.get(result);
        }
        for (int i = 0; i < 3; i++) {
            assertThat(trio.node(i).freshTexts(group)).isEqualTo(texts);
            assertThat(trio.node(i).texts(trio.groups().get(1))).isEmpty();
        }
    }

    @Test
    void shouldReplicateWithoutRoomForEntriesAndGiveAllMemoryBack() throws Exception {
        GroupId group = start(1, SETTINGS);
        MemoryShare entries = trio.memory.share(MemoryUse.RAFT_CACHE).limitTo(0);
        MemoryShare index = trio.memory.share(MemoryUse.RAFT_INDEX);
        List<String> texts = List.of("small", "large".repeat(50_000));

        for (String text : texts) {
            trio.awaitLeader(group).write(group, text);
        }

        RaftTrio.await(() ->
                IntStream.range(0, 3).allMatch(i -> trio.node(i).texts(group).equals(texts)));
        RaftTrio.await(() -> index.used() > 0);
        trio.close();
        assertThat(entries.used() + index.used()).isZero();
    }

    @Test
    void shouldApplyOnTheLoopOnlyWhatIsSmallAndCannotBlock() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node leader = trio.awaitLeader(group);
        TextMachine machine = leader.machine(group);

        leader.write(group, "x".repeat(200_000));
        assertThat(machine.lastThread()).startsWith("partition-apply");
        leader.write(group, "7");
        assertThat(machine.lastThread()).startsWith("partition-apply");
        RaftTrio.await(
                () -> { // a checkpoint may hold the lock
                    SharedTrio.propose(leader.replica(group), "small").join();
                    return machine.lastThread().startsWith("partition-loop");
                });
    }

    @Test
    void shouldFailProposalsWhileTheLoopHangsAndFollowAfterwards() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node sick = trio.awaitLeader(group);
        ReplicatedGroup replica = sick.replica(group);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        sick.host().loop().execute(disk::join);
        try {
            CompletableFuture<?> stuck = SharedTrio.propose(replica, "stuck");

            replica.setParticipation(Participation.NONE);

            RaftTrio.await(stuck::isCompletedExceptionally);
            assertThat(SharedTrio.propose(replica, "refused")).isCompletedExceptionally();
            assertThat(replica.leaderNode()).isZero();
            trio.awaitLeader(group).write(group, "elsewhere");
        } finally {
            disk.complete(null);
        }
        replica.setParticipation(Participation.FOLLOWER);
        RaftTrio.await(() -> sick.texts(group).equals(List.of("elsewhere")));
    }

    @Test
    void shouldServeOtherGroupsWhileAStateIsLocked() throws Exception {
        GroupId locked = start(2, SETTINGS);
        GroupId other = trio.groups().get(1);
        Node leader = trio.awaitLeader(locked);
        Node otherLeader = trio.awaitLeader(other);
        List<CompletableFuture<ByteBuffer>> results = new ArrayList<>();

        leader.machine(locked).holdLock(() -> {
            ReplicatedGroup replica = leader.replica(locked);
            long next = replica.logEnd().index() + 1;
            results.add(SharedTrio.propose(replica, "one"));
            while (replica.committedIndex() < next && replica.isLeader()) {
                SharedTrio.propose(otherLeader.replica(other), "text").join();
            }
            results.add(SharedTrio.propose(replica, "two"));
            leader.replica(other).readBarrier().join();
            assertThat(results).noneMatch(CompletableFuture::isDone);
        });

        RaftTrio.get(results.get(1));
        assertThat(leader.texts(locked)).containsExactly("one", "two");
    }

    @Test
    void shouldContinueAfterARestartOfAllNodes() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node leader = trio.awaitLeader(group);
        leader.write(group, "one");
        RaftTrio.get(leader.replica(group).checkpoint());
        leader.write(group, "two");
        trio.close();
        trio.startAll();
        trio.awaitLeader(group).write(group, "three");
        for (int i = 0; i < 3; i++) {
            assertThat(trio.node(i).freshTexts(group)).containsExactly("one", "two", "three");
        }
    }

    /** The caller of the group then opens the replica. */
    @Test
    void shouldNameMembersWhoseReplicaIsClosed() throws Exception {
        GroupId group = start(2, SETTINGS);
        Node leader = trio.awaitLeader(group);
        Node other = trio.node(leader.peer().nodeId() % 3);
        RaftTrio.await(() -> leader.replica(group).silentMembers().isEmpty());
        other.replica(group).close();
        List<Integer> silent = List.of(other.peer().nodeId());
        RaftTrio.await(() -> IntStream.range(0, 3) // another one may lead meanwhile
                .anyMatch(i -> trio.node(i).replica(group).silentMembers().equals(silent)));
    }

    /** The other nodes still live. Entries that wait without end would use up the memory for appends of all partitions. */
    @Test
    void shouldEndProposalsIfNoOtherReplicaIsOpen() throws Exception {
        GroupId group = start(2, SETTINGS);
        Node leader = trio.awaitLeader(group);
        for (int i = 0; i < 3; i++) {
            if (trio.node(i) != leader) {
                trio.node(i).replica(group).close();
            }
        }
        CompletableFuture<ByteBuffer> result = SharedTrio.propose(leader.replica(group), "one");
        RaftTrio.await(result::isCompletedExceptionally);
    }

    /** A replica is always opened with the peers of its first time. */
    @Test
    void shouldKeepTheNewAddressOfANodeWhenAReplicaIsOpened() throws Exception {
        start(1, SETTINGS);
        SharedHost host = trio.node(0).host();
        Peer moved = new Peer(7, "i", "127.0.0.1:2");
        trio.node(0).hosts().know(List.of(moved));
        List<Peer> stored = List.of(trio.node(0).peer(), new Peer(7, "i", "127.0.0.1:1"));
        GroupId group = GroupId.ofPartition(6, 0);

        host.closed(group, ClosedState.neverOpened(stored))
                .open(stored, new TextMachine(group, new TextMachine.Disk(), Map.of()));

        assertThat(host.links().nodes().peer(moved.name())).isEqualTo(moved);
    }

    @Test
    void shouldRefuseAGreetingWithAnInvalidAddress() throws Exception {
        start(1, SETTINGS);
        Node node = trio.node(0);
        for (String address : List.of("x", "x:", "x:70000")) {
            assertThat(isGreetingAccepted(address, "cluster")).isFalse();
            assertThat(node.host().links().nodes().peer("9-i").address()).isEmpty();
        }
    }

    @Test
    void shouldRefuseOnlyGreetingsThatNameAnotherCluster() throws Exception {
        start(1, SETTINGS);

        assertThat(isGreetingAccepted("127.0.0.1:1", "other")).isFalse();
        assertThat(isGreetingAccepted("127.0.0.1:1", "cluster")).isTrue();
        assertThat(isGreetingAccepted("127.0.0.1:1", ""))
                .as("of a node without a cluster")
                .isTrue();
    }

    @Test
    void shouldRefuseARemovedNode() throws Exception {
        start(1, SETTINGS);
        trio.node(0).hosts().refuse("9-i"::equals);

        assertThat(isGreetingAccepted("127.0.0.1:1", "cluster")).isFalse();
    }

    /** Whether the node answers the leaderships that follow the greeting. */
    private boolean isGreetingAccepted(String address, String clusterId) throws IOException {
        Peer node = trio.node(0).peer();
        ByteBuf hello =
                Frames.hello(UnpooledByteBufAllocator.DEFAULT, new Peer(9, "i", address), clusterId, node.name());
        hello.writeInt(1).writeByte(Frames.LEADERSHIPS);
        int port = Integer.parseInt(node.address().substring(node.address().indexOf(':') + 1));
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(ByteBufUtil.getBytes(hello));
            return socket.getInputStream().read() == 0;
        } finally {
            hello.release();
        }
    }

    /** The replica was deleted and added again while the machine of the old one took a checkpoint. */
    @Test
    void shouldKeepEntriesThatOnlyAnEarlierReplicaHadInItsCheckpoint() throws Exception {
        GroupId group = start(1, new JournalSettings(1000, 0, 4, 1_000));
        Node node = trio.awaitLeader(group);
        SharedHost host = node.host();
        TextMachine earlier = new TextMachine(group, new TextMachine.Disk(), Map.of());
        List<UUID> before = new ArrayList<>();
        List<UUID> after = new ArrayList<>();
        while (before.isEmpty()) {
            node.write(group, "x".repeat(500));
            host.loop().call(() -> {
                before.addAll(host.journal().groupsThatNeedOldFiles());
                if (!before.isEmpty()) {
                    host.checkpointed(group, earlier, new EntryId(1, 1_000_000));
                }
                return after.addAll(host.journal().groupsThatNeedOldFiles());
            });
        }
        assertThat(after).containsExactly(group.uuid());
    }

    /** A request for a checkpoint may still wait then, and the files may already belong to a new replica. */
    @Test
    void shouldStoreNoCheckpointOfAClosedReplica() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node leader = trio.awaitLeader(group);
        leader.write(group, "one");
        TextMachine machine = leader.machine(group);
        leader.replica(group).close();
        assertThat(machine.lastApplied()).isNotEqualTo(machine.checkpointed());
        assertThat(machine.checkpoint()).isNull();
    }

    @Test
    void shouldLetAnotherReplicaLeadInsteadOfADamagedOne() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node damaged = trio.awaitLeader(group);
        damaged.write(group, "one");
        damaged.machine(group).withdraw(new IOException("a bad byte"));
        RaftTrio.await(() -> !damaged.replica(group).isLeader());
        Node next = trio.awaitLeader(group);
        assertThat(next).isNotSameAs(damaged);
        next.write(group, "two");
        assertThat(next.texts(group)).containsExactly("one", "two");
        assertThat(damaged.texts(group)).containsExactly("one");
    }

    /** Java code throws such errors, too, for example if it cannot start a thread. */
    @Test
    void shouldNotSkipEntriesAfterAnError() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node failing = trio.awaitLeader(group);
        failing.write(group, "one");
        failing.machine(group).failWith(new OutOfMemoryError("unable to create native thread"));
        List<CompletableFuture<ByteBuffer>> results = Stream.of("two", "three", "four")
                .map(text -> SharedTrio.propose(failing.replica(group), text))
                .toList();
        for (CompletableFuture<ByteBuffer> result : results) {
            assertThat(result).failsWithin(Duration.ofMinutes(1));
        }
        assertThat(failing.texts(group)).containsExactly("one");
        RaftTrio.await(() -> !failing.replica(group).isLeader());
        assertThat(trio.awaitLeader(group).freshTexts(group)).startsWith("one", "two");
    }

    @Test
    void shouldTransferTheLeadership() throws Exception {
        GroupId group = start(1, SETTINGS);
        Node before = trio.awaitLeader(group);
        Node next = trio.node(before.peer().nodeId() % 3);
        RaftTrio.await(() -> before.replica(group).isCaughtUp(next.peer().nodeId()));
        RaftTrio.get(before.replica(group).transferLeadership(next.peer(), Duration.ofSeconds(10)));
        RaftTrio.await(() -> next.replica(group).isReadyLeader());
        assertThat(next.replica(group).term()).isGreaterThan(1);
    }

    /** The journal has dropped the first entries, so the new member has to copy a checkpoint. */
    @Test
    void shouldBringANewMemberUpToDate() throws Exception {
        trio = new SharedTrio(folder, 1, new JournalSettings(20_000, 0, 3, 1_000));
        GroupId group = trio.groups().get(0);
        trio.node(0).start(trio.peers().subList(0, 2));
        trio.node(1).start(trio.peers().subList(0, 2));
        Node leader = trio.awaitLeader(group);
        List<String> texts = new ArrayList<>();
        RaftTrio.await(() -> {
            for (int i = 0; i < 50; i++) {
                String text = texts.size() + "x".repeat(300);
                SharedTrio.propose(leader.replica(group), text).join();
                texts.add(text);
            }
            return leader.firstInLog(group) > 1;
        });
        trio.node(2).start(trio.peers().subList(0, 2));
        RaftTrio.get(leader.replica(group).setMembers(trio.peers()));
        assertThat(trio.node(2).freshTexts(group)).isEqualTo(texts);
        assertThat(trio.node(2).replica(group).isMember()).isTrue();

        RaftTrio.get(leader.replica(group)
                .setMembers(List.of(leader.peer(), trio.node(2).peer())));
        leader.write(group, "more");
    }

    /** Nodes stop and start all the time, with different numbers of loops. What was acknowledged is on all replicas, in one order, and once. */
    @Test
    void shouldKeepEverythingAcknowledgedWhileNodesRestart() throws Exception {
        long seed = Seeds.first();
        SplittableRandom random = new SplittableRandom(seed);
        trio = new SharedTrio(folder, 20, new JournalSettings(100_000, 0, 4, 50_000));
        for (int i = 0; i < 3; i++) {
            trio.node(i).setLoops(i + 1);
        }
        trio.startAll();
        Map<GroupId, List<String>> acknowledged = new HashMap<>();
        int number = 0;
        for (int round = 0; round < 8; round++) {
            for (GroupId group : trio.groups()) {
                trio.awaitLeader(group);
            }
            Node victim = trio.node(random.nextInt(3));
            for (int i = 0; i < 60; i++) {
                if (i == 30) {
                    victim.stop();
                }
                Map<String, CompletableFuture<?>> results = new HashMap<>();
                for (GroupId group : trio.groups()) {
                    Node leader = trio.leader(group);
                    if (leader != null) {
                        String text = group.partition() + " " + number++ + "x".repeat(random.nextInt(500));
                        results.put(
                                text,
                                SharedTrio.propose(leader.replica(group), text)
                                        .thenRun(() -> acknowledged
                                                .computeIfAbsent(group, added -> new ArrayList<>())
                                                .add(text)));
                    }
                }
                for (CompletableFuture<?> result : results.values()) {
                    result.exceptionally(failure -> null).join();
                }
            }
            victim.setLoops(1 + random.nextInt(3));
            victim.start(trio.peers());
        }
        for (GroupId group : trio.groups()) {
            Node leader = trio.awaitLeader(group);
            leader.write(group, "last");
            List<String> texts = leader.texts(group);
            assertThat(texts).doesNotHaveDuplicates().containsSubsequence(acknowledged.getOrDefault(group, List.of()));
            for (int i = 0; i < 3; i++) {
                assertThat(trio.node(i).freshTexts(group)).isEqualTo(texts);
            }
        }
        assertThat(acknowledged.values().stream().mapToInt(List::size).sum()).isGreaterThan(1000);
    }
}
