package io.holdfast.protocols.rabbitmq.temporary;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.TemporaryServiceGrpc;
import io.holdfast.internal.v1.UseRequest;
import io.holdfast.internal.v1.UseResponse;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The links of this node, as gRPC streams: one to each node whose temporary queues it uses, and one from each node that uses its own. A
 * link opens when it is needed, on a connection of its own. Any thread.
 */
final class QueueLinks extends TemporaryServiceGrpc.TemporaryServiceImplBase implements AutoCloseable {
    private final IntFunction<ManagedChannel> channels;
    private final LocalTemporaryQueues queues;
    private final QueueRows rows;
    private final MemoryShare memory;
    private final Executor executor;
    /** A link that has ended stays until the next tick. So a dead node costs one connection per second, not one per message. */
    private final Map<Integer, RemoteQueueClient> guests = new ConcurrentHashMap<>();

    private final Set<RemoteQueueServer> hosts = ConcurrentHashMap.newKeySet();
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
                () -> guests.values().stream()
                                .mapToLong(RemoteQueueClient::size)
                                .sum()
                        + hosts.stream().mapToLong(RemoteQueueServer::size).sum());
    }

    RemoteQueueClient to(int node) {
        RemoteQueueClient link = guests.get(node);
        if (link == null) {
            link = guests.computeIfAbsent(node, any -> new Dialled(node).link);
        }
        if (isClosed) {
            link.end();
        }
        return link;
    }

    @Nullable
    CompletableFuture<Void> pause(int node) {
        RemoteQueueClient link = guests.get(node);
        return link == null ? null : link.pause();
    }

    CompletableFuture<Void> synced() {
        return CompletableFuture.allOf(
                guests.values().stream().map(RemoteQueueClient::synced).toArray(CompletableFuture[]::new));
    }

    boolean hasLinks() {
        return !guests.isEmpty() || !hosts.isEmpty();
    }

    /** Once per second. */
    void tick() {
        guests.values().removeIf(LinkEnd::hasEnded);
        hosts.removeIf(LinkEnd::hasEnded);
        guests.values().forEach(LinkEnd::tick);
        hosts.forEach(LinkEnd::tick);
    }

    @Override
    public StreamObserver<UseRequest> use(StreamObserver<UseResponse> responses) {
        return new Accepted((ServerCallStreamObserver<UseResponse>) responses);
    }

    @Override
    public void close() {
        isClosed = true;
        guests.values().forEach(LinkEnd::end);
        hosts.forEach(LinkEnd::end);
    }

    /** The stream to another node. The first batch opens it, on a thread of the executor. */
    private final class Dialled extends ClientCall.Listener<UseResponse> implements Wire<UseRequest> {
        private final int node;
        private final RemoteQueueClient link;
        private @Nullable ManagedChannel channel;
        private @Nullable ClientCall<UseRequest, UseResponse> call;

        Dialled(int node) {
            this.node = node;
            link = new RemoteQueueClient(node, this, rows::index, rows::linksShareMessages, memory, executor);
        }

        @Override
        public void send(UseRequest request) {
            if (call == null) {
                channel = channels.apply(node);
                call = channel.newCall(TemporaryServiceGrpc.getUseMethod(), CallOptions.DEFAULT);
                call.start(this, new Metadata());
                call.request(Integer.MAX_VALUE);
            }
            call.sendMessage(request);
        }

        @Override
        public void close() {
            if (channel != null) {
                channel.shutdownNow();
            }
        }

        @Override
        public void onMessage(UseResponse response) {
            Context.ROOT.run(() -> link.received(response));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            link.end();
        }
    }

    /** The stream from another node. */
    private final class Accepted implements StreamObserver<UseRequest>, Wire<UseResponse> {
        private final ServerCallStreamObserver<UseResponse> responses;
        private final RemoteQueueServer link;

        Accepted(ServerCallStreamObserver<UseResponse> responses) {
            this.responses = responses;
            link = new RemoteQueueServer(this, queues, rows, executor);
            responses.setOnCancelHandler(link::end); // without a handler, a write after the cancellation throws
            hosts.add(link);
            if (isClosed) {
                link.end();
            }
        }

        /** Outside the context of the stream, whose end would cancel the calls that dead letters and deletions make. */
        @Override
        public void onNext(UseRequest request) {
            Context.ROOT.run(() -> link.received(request));
        }

        @Override
        public void onError(Throwable failure) {
            link.end();
        }

        @Override
        public void onCompleted() {
            link.end();
        }

        @Override
        public void send(UseResponse response) {
            responses.onNext(response);
        }

        @Override
        public void close() {
            responses.onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }
}
