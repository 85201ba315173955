package io.holdfast.node;

import io.holdfast.consensus.engine.JournalFolders;
import io.holdfast.consensus.engine.LoopAssignment;
import io.holdfast.consensus.engine.SharedHosts;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.replica.GroupHosts;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.JournalSettings;
import io.netty.channel.Channel;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the engine that runs partitions in loops, and owns the folders of its journals. It uses the port of Ratis. Any thread. */
final class SharedEngine implements GroupHosts.OnDemand, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedEngine.class);

    private final NodeFoundation base;
    private final ClusterState state;
    private final @Nullable TransportTls tls;
    private final Consumer<Channel> onSocket;
    private final Predicate<String> isRefused;
    private final Consumer<Throwable> onJournalFailure;
    private final JournalFolders folders;
    /** Connections of other nodes. They are closed with the host, so that these nodes connect to the next one. */
    private final Set<Channel> accepted = ConcurrentHashMap.newKeySet();

    private volatile @Nullable SharedHosts running;
    private boolean isClosed;

    SharedEngine(
            NodeFoundation base,
            ClusterState state,
            RatisHost raft,
            @Nullable TransportTls tls,
            Consumer<Channel> onSocket,
            Predicate<String> isRefused,
            Consumer<Throwable> onJournalFailure) {
        this.onSocket = onSocket;
        this.isRefused = isRefused;
        this.base = base;
        this.state = state;
        this.tls = tls;
        this.onJournalFailure = onJournalFailure;
        this.folders = new JournalFolders(base.data.resolve(DataFolders.JOURNAL));
        state.watch(this::passMetadata);
        raft.serve(SharedHosts.preamble(), this::accept);
    }

    @Override
    public synchronized GroupHost start() throws IOException {
        if (isClosed) {
            throw new IOException("the node stops");
        }
        NodeConfig config = base.config;
        SharedHosts.Setup setup = new SharedHosts.Setup(
                MetadataImage.peer(base.identity.self()),
                state.clusterId(),
                JournalSettings.ofSize(config.journalBytes(), config.journalRetention()),
                base.memory,
                Timing.of(config.raft().electionTimeoutMin(), config.raft().electionTimeoutMax()),
                (channel, address, port) -> {
                    onSocket.accept(channel);
                    if (tls != null) {
                        tls.onOpened(channel, InetSocketAddress.createUnresolved(address, port));
                    }
                },
                onJournalFailure::accept);
        SharedHosts host = new SharedHosts(setup, folders, new LoopAssignment(config.partitionLoops()));
        host.refuse(isRefused);
        running = host;
        passMetadata();
        return host;
    }

    /** Empty while the engine does not run. */
    Optional<JournalHealth> journal() {
        return Optional.ofNullable(running).map(SharedHosts::journalHealth);
    }

    private void passMetadata() {
        SharedHosts host = running;
        if (host != null) {
            host.know(state.image().nodes().values().stream()
                    .map(MetadataImage::peer)
                    .toList());
        }
    }

    private void accept(Channel channel) {
        accepted.add(channel); // first, so that a host that stops meanwhile closes it
        channel.closeFuture().addListener(closed -> accepted.remove(channel));
        SharedHosts host = running;
        if (host == null) {
            channel.close();
        } else {
            host.accept(channel);
        }
    }

    @Override
    public synchronized void remove() throws IOException {
        stop();
        if (!isClosed && folders.delete()) {
            LOG.info("deleted the journal of the shared engine, because no partition of this node runs on it");
        }
    }

    private void stop() throws IOException {
        SharedHosts host = running;
        running = null;
        if (host != null) {
            try {
                host.close();
            } finally {
                accepted.forEach(Channel::close);
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        stop();
    }
}
