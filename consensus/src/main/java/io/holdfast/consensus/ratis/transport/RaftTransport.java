package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.ThreadPools;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Carries Ratis' messages between nodes, instead of Ratis' gRPC transport. It uses one connection per pair of nodes and direction for all
 * groups, sends heartbeats and entries of many groups in one system call, and needs no stream, thread or buffer per group. It owns the
 * connections and the threads.
 */
public final class RaftTransport implements RaftServerRpc {
    private final TransportSettings settings;
    private final TransportThreads threads = new TransportThreads();
    private final PeerLinks links;
    private final LeaderAppenders appenders;
    private final UnflushedAppends unflushed;
    private volatile @Nullable Channel listening;

    /** Starts threads. {@link #listen} opens the port. */
    public RaftTransport(TransportSettings settings) {
        this.settings = settings;
        this.links = new PeerLinks(settings, threads.out);
        this.appenders =
                new LeaderAppenders(settings, threads.blocking, new SilenceClock(threads.out, System::nanoTime));
        this.unflushed = new UnflushedAppends(settings.timeoutMs());
    }

    /** Accepts connections from now on. */
    public void listen() throws IOException {
        try {
            listening = new ServerBootstrap()
                    .group(threads.accept, threads.in)
                    .channelFactory(() -> settings.announce(new NioServerSocketChannel()))
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            TransportTls tls = settings.tls();
                            if (tls != null) {
                                tls.onAccepted(channel);
                            }
                            channel.pipeline()
                                    .addLast(new ProtocolSwitch(
                                            settings.otherProtocols(),
                                            () -> new InboundCalls(
                                                    channel,
                                                    settings.self(),
                                                    settings.clusterId(),
                                                    settings.servers(),
                                                    RaftTransport.this::confirmLeader,
                                                    settings.openGroups(),
                                                    settings.removedPeers(),
                                                    unflushed,
                                                    threads.blocking,
                                                    settings.messageBytesMax())));
                        }
                    })
                    .bind(settings.bindHost(), settings.bindPort())
                    .sync()
                    .channel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while opening the Raft port");
        } catch (Exception e) { // netty throws a checked BindException that it does not declare
            throw new IOException(
                    "cannot listen on " + settings.bindHost() + ":" + settings.bindPort() + ": " + e.getMessage(), e);
        }
        long tick = settings.heartbeatTickMs();
        threads.timer.scheduleWithFixedDelay(appenders::tick, tick, tick, TimeUnit.MILLISECONDS);
    }

    /** For tasks that may wait. */
    public Executor workers() {
        return threads.blocking;
    }

    // ---- for the appenders

    LeaderAppenders appenders() {
        return appenders;
    }

    void execute(Runnable step) {
        threads.appenders.execute(step);
    }

    void schedule(Runnable task, long delayMs) {
        threads.timer.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    PeerLinks links() {
        return links;
    }

    // ---- for slow disks

    /** Lengthens the timeout of all requests. */
    public void setGraceMs(long graceMs) {
        links.setGraceMs(graceMs);
    }

    /** Whether a replica was asked for its vote so recently that the election may still wait for slow disks. A new one would cancel it. */
    boolean awaitsElection(RaftServer.Division replica) {
        return unflushed.hasVotedWithin(
                replica, settings.graceMs().applyAsLong(replica.getMemberId().getGroupId()));
    }

    // ---- for readers

    /**
     * If this node leads the group, completes when a majority has answered, after this call, that it knows no newer leader. Otherwise
     * completes at once, because there is nothing to confirm.
     */
    CompletableFuture<Void> confirmLeader(RaftServer.Division division) {
        return LeaderConfirmation.of(division, appenders);
    }

    // ---- called by Ratis

    /** Does nothing: several servers share the transport, so their owner opens it. */
    @Override
    public void start() {}

    /** Does nothing, like {@link #start}. */
    @Override
    public void close() {}

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        links.learn(peers);
    }

    @Override
    public void handleException(RaftPeerId serverId, Exception e, boolean reconnect) {
        // Links handle their failures themselves.
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftGroupId group = InboundCalls.groupOf(request.getServerRequest());
        RaftServer.Division candidate = settings.servers().division(group);
        if (!settings.candidates().test(group) || (request.getPreVote() && awaitsElection(candidate))) {
            throw new IOException(candidate.getMemberId() + " may not stand for election now");
        }
        if (!request.getPreVote()) { // the candidate has voted for itself
            if (unflushed.isReplacing(candidate)) {
                throw new IOException(candidate.getMemberId()
                        + " is not a candidate yet, because some of its entries are not on disk");
            }
            DurableVotes.flush(candidate);
        }
        return links.call(Frame.Kind.VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return links.call(
                Frame.Kind.ELECT, request.getServerRequest(), request, StartLeaderElectionReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("appenders send their own requests");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("appenders send their own requests");
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return new RaftServerAsynchronousProtocol() {
            @Override
            public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
                throw new UnsupportedOperationException("appenders send their own requests");
            }

            @Override
            public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request)
                    throws IOException {
                return links.to(request.getServerRequest())
                        .send(Frame.Kind.READ_INDEX, request, ReadIndexReplyProto.parser());
            }
        };
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        Channel bound = listening;
        return bound == null
                ? InetSocketAddress.createUnresolved(settings.bindHost(), settings.bindPort())
                : (InetSocketAddress) bound.localAddress();
    }

    @Override
    public RpcType getRpcType() {
        return TransportType.INSTANCE;
    }

    /** Closes all connections and ends all threads. */
    public void stop() {
        Channel bound = listening;
        if (bound != null) {
            ThreadPools.stopAccepting(bound, threads.in);
        }
        links.close();
        threads.stop();
    }
}
