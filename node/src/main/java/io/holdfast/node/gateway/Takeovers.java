package io.holdfast.node.gateway;

import io.holdfast.internal.v1.EndEarlierRequest;
import io.holdfast.internal.v1.EndEarlierResponse;
import io.holdfast.internal.v1.TakeoverServiceGrpc;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets a client that has connected again end its earlier connection, whose node may not have noticed the break. Only the same user can do
 * that. In memory only; any thread.
 */
public final class Takeovers {
    private static final Duration NODE_WAIT = Duration.ofSeconds(15);

    private static final EndEarlierResponse ENDED = EndEarlierResponse.getDefaultInstance();

    private final NodeContext node;
    private final Map<EndEarlierRequest, Supplier<CompletableFuture<?>>> open = new ConcurrentHashMap<>();

    public Takeovers(NodeContext node) {
        this.node = node;
    }

    public ApiService service() {
        return ApiService.of(TakeoverServiceGrpc.getServiceDescriptor())
                .unary(TakeoverServiceGrpc.getEndEarlierMethod(), (context, request) -> endHere(request))
                .build();
    }

    /** @param end closes the connection, and completes when it has given back all that it holds */
    public void register(
            CommandConnection connection, String namespace, String id, Supplier<CompletableFuture<?>> end) {
        EndEarlierRequest key = key(connection, namespace, id);
        open.put(key, end);
        connection.socket().closed().thenRun(() -> open.remove(key, end));
    }

    /** Completes when the nodes that answer have ended the connections with this id. It never fails. */
    public CompletableFuture<Void> endEarlier(CommandConnection connection, String namespace, String id) {
        EndEarlierRequest key = key(connection, namespace, id);
        return node.forwarder()
                .askAll(
                        NODE_WAIT,
                        () -> endHere(key),
                        other -> TakeoverServiceGrpc.newFutureStub(other).endEarlier(key))
                .thenRun(() -> {});
    }

    private static EndEarlierRequest key(CommandConnection connection, String namespace, String id) {
        return EndEarlierRequest.newBuilder()
                .setUser(connection.context().principal().toString())
                .setNamespace(namespace)
                .setId(id)
                .build();
    }

    private CompletableFuture<EndEarlierResponse> endHere(EndEarlierRequest key) {
        Supplier<CompletableFuture<?>> end = open.remove(key);
        return end == null
                ? CompletableFuture.completedFuture(ENDED)
                : end.get().thenApply(ok -> ENDED);
    }
}
