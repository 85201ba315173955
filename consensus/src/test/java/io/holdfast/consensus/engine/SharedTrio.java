package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.storage.journal.JournalSettings;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Three nodes in this process that run some groups on the shared engine, over real connections. */
final class SharedTrio implements Closeable {
    private static final Timing TIMING = new Timing(500, 1000, 50, 5000);

    /** One for all nodes. */
    final MemoryBudget memory = MemoryBudget.ofThisHeap();

    private final Path folder;
    private final JournalSettings settings;
    private final List<GroupId> groups = new ArrayList<>();
    private final List<Peer> peers = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    /** One node, running or not. */
    final class Node {
        private final Peer peer;
        private final Map<GroupId, TextMachine.Disk> disks = new HashMap<>();
        private final Map<GroupId, ReplicatedGroup> replicas = new HashMap<>();
        private final Map<GroupId, TextMachine> machines = new HashMap<>();
        private @Nullable RatisHost port;
        private @Nullable SharedHosts host;
        private int loops = 1;

        Node(Peer peer) {
            this.peer = peer;
            groups.forEach(group -> disks.put(group, new TextMachine.Disk()));
        }

        void start(List<Peer> founders) throws IOException {
            int number =
                    Integer.parseInt(peer.address().substring(peer.address().indexOf(':') + 1));
            RatisHost listening = new RatisHost(
                    peer,
                    "127.0.0.1",
                    number,
                    folder.resolve("ratis-" + peer.nodeId()),
                    RaftTrio.settings(Duration.ofSeconds(1), 4 << 20, 1));
            SharedHosts.Setup setup = new SharedHosts.Setup(
                    peer, "cluster", settings, memory, TIMING, (channel, host, port) -> {}, failure -> {
                        throw new AssertionError("the journal failed", failure);
                    });
            SharedHosts shared = new SharedHosts(setup, new JournalFolders(journals()), new LoopAssignment(loops));
            for (GroupId group : groups) {
                Map<Integer, TextMachine.Disk> others = new ConcurrentHashMap<>();
                nodes.forEach(node -> others.put(node.peer.nodeId(), node.disks.get(group)));
                TextMachine machine = new TextMachine(group, disks.get(group), others);
                ReplicatedGroup replica = shared.closed(group, ClosedState.neverOpened(founders));
                replica.open(founders, machine);
                replicas.put(group, replica);
                machines.put(group, machine);
            }
            listening.serve(SharedHosts.preamble(), shared::accept);
            listening.start();
            port = listening;
            host = shared;
        }

        /** Takes effect with the next start. */
        void setLoops(int count) {
            loops = count;
        }

        Path journals() {
            return folder.resolve("journal-" + peer.nodeId());
        }

        /** Stops the node without a checkpoint. */
        void stop() throws IOException {
            if (port != null && host != null) {
                port.close();
                host.close();
            }
            port = null;
            host = null;
        }

        boolean isUp() {
            return host != null;
        }

        /** Of a node that runs. */
        SharedHosts hosts() {
            return Objects.requireNonNull(host);
        }

        /** The host of the first group, of a node that runs. */
        SharedHost host() {
            return hosts().hostOf(groups.get(0));
        }

        Peer peer() {
            return peer;
        }

        ReplicatedGroup replica(GroupId group) {
            return replicas.get(group);
        }

        /** Index of the first entry that the journal has. */
        long firstInLog(GroupId group) {
            try {
                return host == null
                        ? 0
                        : host().loop()
                                        .call(() -> host().journal()
                                                .group(group.uuid())
                                                .start())
                                + 1;
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }

        TextMachine machine(GroupId group) {
            return machines.get(group);
        }

        /** Returns when the replica, which must lead, has applied the text. */
        void write(GroupId group, String text) throws Exception {
            RaftTrio.get(propose(replica(group), text));
        }

        /** What the replica has applied. */
        List<String> texts(GroupId group) {
            return machine(group).texts();
        }

        /** What the replica has applied once it knows everything that was written before. */
        List<String> freshTexts(GroupId group) throws Exception {
            RaftTrio.get(replica(group).readBarrier());
            return texts(group);
        }
    }

    SharedTrio(Path folder, int groupCount, JournalSettings settings) throws IOException {
        this.folder = folder;
        this.settings = settings;
        for (int i = 0; i < groupCount; i++) {
            groups.add(GroupId.ofPartition(5, i));
        }
        for (int node = 1; node <= 3; node++) {
            peers.add(new Peer(node, "i", "127.0.0.1:" + RaftTrio.freePort()));
        }
        peers.forEach(peer -> nodes.add(new Node(peer)));
    }

    void startAll() throws IOException {
        for (Node node : nodes) {
            node.start(peers);
        }
    }

    List<GroupId> groups() {
        return groups;
    }

    List<Peer> peers() {
        return peers;
    }

    Node node(int ordinal) {
        return nodes.get(ordinal);
    }

    /** The node whose replica accepts writes; null if there is none. */
    @Nullable
    Node leader(GroupId group) {
        return nodes.stream()
                .filter(node -> node.isUp() && node.replica(group).isReadyLeader())
                .findFirst()
                .orElse(null);
    }

    Node awaitLeader(GroupId group) throws InterruptedException {
        RaftTrio.await(() -> leader(group) != null);
        Node leader = leader(group);
        return leader == null ? awaitLeader(group) : leader;
    }

    static CompletableFuture<ByteBuffer> propose(ReplicatedGroup replica, String text) {
        return replica.propose(
                new NewEntry(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), NewEntry.IN_COMMAND));
    }

    @Override
    public void close() throws IOException {
        for (Node node : nodes) {
            node.stop();
        }
    }
}
