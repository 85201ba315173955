package io.holdfast.protocols.queues.temporary;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.TemporaryServiceGrpc;
import io.holdfast.internal.v1.UseRequest;
import io.holdfast.internal.v1.UseResponse;
import io.holdfast.node.peer.GrpcTransport;
import io.holdfast.node.peer.GrpcTransport.Handlers;
import io.holdfast.node.peer.PeerStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The links of this node, as gRPC streams: one to each node whose temporary AMQP and STOMP queues it uses, and one from each node that uses
 * its own. A link opens when it is needed, on a connection of its own. Any thread.
 */
final class QueueLinks extends TemporaryServiceGrpc.TemporaryServiceImplBase implements AutoCloseable {
    static final int SILENT_TICKS_MAX = 10;

    private final IntFunction<ManagedChannel> channels;
    private final LocalTemporaryQueues queues;
    private final QueueRows rows;
    private final MemoryShare memory;
    private final Executor executor;
    /** A link that has ended stays until the next tick. So a dead node costs one connection per second, not one per message. */
    private final Map<Integer, RemoteQueueClient> clients = new ConcurrentHashMap<>();

    private final Set<RemoteQueueServer> servers = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /** @param channels opens a new channel to a node */
    QueueLinks(
            IntFunction<ManagedChannel> channels,
            LocalTemporaryQueues queues,
            QueueRows rows,
            MemoryShare memory,
            Executor executor,
            TemporaryMetrics metrics) {
        this.channels = channels;
        this.queues = queues;
        this.rows = rows;
        this.memory = memory;
        this.executor = executor;
        metrics.gauge(
                "link.entries",
                () -> clients.values().stream()
                                .mapToLong(RemoteQueueClient::size)
                                .sum()
                        + servers.stream().mapToLong(RemoteQueueServer::size).sum());
    }

    RemoteQueueClient to(int node) {
        RemoteQueueClient link = clients.get(node);
        if (link == null) {
            link = clients.computeIfAbsent(node, this::dial);
        }
        if (isClosed) {
            link.end();
        }
        return link;
    }

    private RemoteQueueClient dial(int node) {
        GrpcTransport<UseRequest> transport = new GrpcTransport<>(executor);
        RemoteQueueClient link = new RemoteQueueClient(node, transport, rows::index, memory, executor);
        transport.dialOnDemand(
                () -> channels.apply(node),
                TemporaryServiceGrpc.getUseMethod(),
                new Handlers<>(link::received, cause -> link.end()));
        return link;
    }

    @Nullable
    CompletableFuture<Void> pause(int node) {
        RemoteQueueClient link = clients.get(node);
        return link == null ? null : link.pause();
    }

    CompletableFuture<Void> synced() {
        return CompletableFuture.allOf(
                clients.values().stream().map(RemoteQueueClient::synced).toArray(CompletableFuture[]::new));
    }

    boolean hasLinks() {
        return !clients.isEmpty() || !servers.isEmpty();
    }

    /** Once per second. */
    void tick() {
        clients.values().removeIf(PeerStream::hasEnded);
        servers.removeIf(PeerStream::hasEnded);
        clients.values().forEach(link -> link.tick(SILENT_TICKS_MAX));
        servers.forEach(link -> link.tick(SILENT_TICKS_MAX));
    }

    @Override
    public StreamObserver<UseRequest> use(StreamObserver<UseResponse> responses) {
        GrpcTransport<UseResponse> transport = new GrpcTransport<>(executor);
        RemoteQueueServer link = new RemoteQueueServer(transport, queues, rows, executor);
        StreamObserver<UseRequest> requests =
                transport.accept(responses, new Handlers<>(link::received, cause -> link.end()));
        servers.add(link);
        if (isClosed) {
            link.end();
        }
        return requests;
    }

    @Override
    public void close() {
        isClosed = true;
        clients.values().forEach(PeerStream::end);
        servers.forEach(PeerStream::end);
    }
}
