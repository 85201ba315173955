package io.holdfast.consensus.ratis.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/** The connections to other nodes, one for each address. All groups share them. Any thread; some methods wait for a short time. */
final class PeerLinks {
    private static final long CONNECT_MS = 200;
    private static final long MAJORITY_MS = 1_000;
    /** Longer than a short pause of a peer, and much shorter than TCP waits after several losses. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final TransportSettings settings;
    private final EventLoopGroup loops;
    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();
    private volatile long graceMs;

    PeerLinks(TransportSettings settings, EventLoopGroup loops) {
        this.settings = settings;
        this.loops = loops;
    }

    void setGraceMs(long millis) {
        graceMs = millis;
    }

    private long timeoutMs() {
        return settings.timeoutMs() + graceMs;
    }

    void learn(Collection<RaftPeer> peers) {
        peers.forEach(peer -> {
            if (peer.getAddress() != null) {
                addresses.put(peer.getId(), peer.getAddress());
            }
        });
    }

    PeerLink to(RaftPeer peer) {
        return to(peer.getAddress());
    }

    /** The connection to the receiver of a request. */
    PeerLink to(RaftRpcRequestProto request) throws IOException {
        RaftPeerId peer = RaftPeerId.valueOf(request.getReplyId());
        String address = addresses.get(peer);
        if (address == null) {
            throw new IOException("the address of " + peer + " is unknown");
        }
        return to(address);
    }

    private PeerLink to(String address) {
        return links.computeIfAbsent(
                address,
                to -> new PeerLink(
                        to,
                        settings.clusterId(),
                        new Bootstrap().group(loops).channelFactory(() -> settings.announce(new NioSocketChannel())),
                        settings.messageBytesMax(),
                        () -> TimeUnit.MILLISECONDS.toNanos(timeoutMs()),
                        SILENCE_NANOS,
                        settings.tls()));
    }

    /** Sends a request. Waits briefly for a connection, and then for the answer. */
    <T> T call(Frame.Kind kind, RaftRpcRequestProto header, MessageLite request, Parser<T> answers) throws IOException {
        PeerLink link = to(header);
        try {
            if (!link.isReady()) {
                awaitReady(link);
            }
            return link.sendInTurn(kind, request, answers, timeoutMs()).get(timeoutMs(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while calling " + RaftPeerId.valueOf(header.getReplyId()));
        } catch (TimeoutException e) {
            throw new IOException("no answer from " + RaftPeerId.valueOf(header.getReplyId()), e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw new IOException(cause == null ? e.toString() : cause.getMessage(), cause);
        }
    }

    private static void awaitReady(PeerLink link) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        Runnable task = () -> ready.complete(null);
        link.whenReady(task);
        try {
            ready.get(CONNECT_MS, TimeUnit.MILLISECONDS);
        } finally {
            link.forget(task);
        }
    }

    /**
     * Waits briefly for connections to a majority of the members. An election without them fails, and increases the term. Ratis then refuses
     * to start another one before a timeout.
     */
    boolean awaitMajority(RaftServer.Division division) throws InterruptedException {
        Set<RaftPeerId> ready = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> majority = new CompletableFuture<>();
        Map<PeerLink, Runnable> waiting = new HashMap<>();
        for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
            if (!peer.getId().equals(settings.self())) {
                waiting.put(to(peer), () -> {
                    ready.add(peer.getId());
                    if (Majority.has(division, ready::contains)) {
                        majority.complete(null);
                    }
                });
            }
        }
        if (Majority.has(division, ready::contains)) {
            return true;
        }
        waiting.forEach(PeerLink::whenReady);
        try {
            majority.get(MAJORITY_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } finally {
            waiting.forEach(PeerLink::forget);
        }
    }

    void close() {
        links.values().forEach(PeerLink::close);
    }
}
