package io.holdfast.consensus.engine;

import com.google.common.io.Closer;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.JournalSettings;
import io.netty.channel.Channel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The shared engine of a node: one {@link SharedHost} for each loop. Any thread. */
public final class SharedHosts implements GroupHost, Closeable {
    private final Setup setup;
    private final LoopAssignment assignment;
    private final NodeLoops loops;
    private final List<SharedHost> hosts = new ArrayList<>();
    private volatile Predicate<String> removedPeers = name -> false;

    /**
     * What all loops have in common.
     *
     * @param clusterId nodes that name another cluster are refused
     * @param journal for each journal
     * @param opener prepares connections to other nodes, for example by encrypting them
     * @param onDiskFailure called when a journal has failed. The process must then stop, because the content of the disk is unknown
     */
    public record Setup(
            Peer self,
            String clusterId,
            JournalSettings journal,
            MemoryBudget memory,
            Timing timing,
            LinkOpener opener,
            Consumer<IOException> onDiskFailure) {}

    /** Opens the journals. Each that exists gets a loop, even if new replicas have fewer loops. */
    public SharedHosts(Setup setup, JournalFolders folders, LoopAssignment assignment) throws IOException {
        this.setup = setup;
        this.assignment = assignment;
        this.loops = new NodeLoops(assignment);
        boolean isOpen = false;
        try {
            for (Path folder : folders.atLeast(assignment.count())) {
                SharedHost host = new SharedHost(setup, folder, loops);
                hosts.add(host);
                loops.add(host.loop(), host.known());
            }
            isOpen = true;
        } finally {
            if (!isOpen) {
                close();
            }
        }
    }

    /** The first eight bytes of connections for {@link #accept}. */
    public static long preamble() {
        return Frames.PREAMBLE;
    }

    /** Begins a connection that another node has opened, after the {@link #preamble}. */
    public void accept(Channel channel) {
        AcceptedLink.accept(channel, setup.self(), setup.clusterId(), name -> removedPeers.test(name), loops);
    }

    /** Refuses the messages of the peers with these names. */
    public void refuse(Predicate<String> removed) {
        removedPeers = removed;
    }

    /** Learns the present addresses of nodes. The peers with which a replica is opened may have older ones. */
    public void know(Collection<Peer> nodes) {
        loops.nodes().know(nodes);
    }

    public JournalHealth journalHealth() {
        return new JournalHealth(hosts);
    }

    @Override
    public boolean exists(GroupId group) {
        return hostOf(group).exists(group);
    }

    @Override
    public boolean hasSharedLog() {
        return true;
    }

    @Override
    public ByteBuffer adopt(GroupId group, ClosedState state) throws IOException {
        return hostOf(group).adopt(group, state);
    }

    @Override
    public ReplicatedGroup closed(GroupId group, ClosedState closedState) {
        return hostOf(group).closed(group, closedState);
    }

    SharedHost hostOf(GroupId group) {
        return hosts.get(assignment.of(group));
    }

    @Override
    public void close() throws IOException {
        try (Closer all = Closer.create()) {
            hosts.forEach(all::register);
        }
    }
}
