package io.holdfast.node.gateway;

import io.holdfast.internal.v1.EndEarlierRequest;
import io.holdfast.internal.v1.EndEarlierResponse;
import io.holdfast.internal.v1.FindClaimRequest;
import io.holdfast.internal.v1.FindClaimResponse;
import io.holdfast.internal.v1.TakeoverServiceGrpc;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Decides between two connections of one user with the same id, on any nodes. Either the later one ends the earlier one, whose node may not
 * have noticed the break, or the earlier one has a {@link Claim}. In memory only; any thread.
 */
public final class Takeovers {
    private static final Duration NODE_WAIT = Duration.ofSeconds(15);

    private static final Duration CLAIM_WAIT = Duration.ofSeconds(5);
    private static final EndEarlierResponse ENDED = EndEarlierResponse.getDefaultInstance();

    private final NodeContext node;
    private final Map<EndEarlierRequest, Supplier<CompletableFuture<?>>> open = new ConcurrentHashMap<>();
    private final Map<EndEarlierRequest, Object> claims = new ConcurrentHashMap<>();

    /** @param release must run, even if the claim is not granted */
    public record Claim(CompletableFuture<Boolean> granted, Runnable release) {}

    public Takeovers(NodeContext node) {
        this.node = node;
    }

    public ApiService service() {
        return ApiService.of(TakeoverServiceGrpc.getServiceDescriptor())
                .unary(TakeoverServiceGrpc.getEndEarlierMethod(), (context, request) -> endHere(request))
                .unary(TakeoverServiceGrpc.getFindClaimMethod(), (context, request) -> findHere(request))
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

    /**
     * The claim is granted unless a node has one for this id. A node that does not answer has none, so its clients can fail over. Two claims
     * at the same moment can both be refused.
     */
    public Claim claim(CommandConnection connection, String namespace, String id) {
        EndEarlierRequest key = key(connection, namespace, id);
        Object token = new Object();
        return new Claim(
                claims.putIfAbsent(key, token) == null
                        ? isFreeElsewhere(key)
                        : CompletableFuture.completedFuture(false),
                () -> claims.remove(key, token));
    }

    private CompletableFuture<Boolean> isFreeElsewhere(EndEarlierRequest key) {
        FindClaimRequest request = FindClaimRequest.newBuilder().setKey(key).build();
        return node.forwarder()
                .askAll(
                        CLAIM_WAIT,
                        () -> CompletableFuture.completedFuture(FindClaimResponse.getDefaultInstance()),
                        other -> TakeoverServiceGrpc.newFutureStub(other).findClaim(request))
                .thenApply(answers -> answers.stream().noneMatch(FindClaimResponse::getClaimed));
    }

    private CompletableFuture<FindClaimResponse> findHere(FindClaimRequest request) {
        return CompletableFuture.completedFuture(FindClaimResponse.newBuilder()
                .setClaimed(claims.containsKey(request.getKey()))
                .build());
    }
}
