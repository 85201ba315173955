package io.holdfast.protocols.mqtt.session.store;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.session.SessionCoordinator;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.consensus.session.SessionTable;
import io.holdfast.internal.v1.ReadSessionsRequest;
import io.holdfast.internal.v1.ReadSessionsResponse;
import io.holdfast.internal.v1.SessionNodeServiceGrpc;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the MQTT sessions of clients in the shards of a system topic, and adds the service that shows them. Any thread. */
public final class SessionStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionStore.class);
    private static final long DRAIN_SECONDS_MAX = 5;

    private final NodeContext node;
    private final SessionCoordinators leaders;
    private final SessionClaims claims;
    private final RepeatedTask ticks;

    public SessionStore(NodeContext node, LogServices log, MessageHomes homes) {
        this.node = node;
        leaders = new SessionCoordinators(node, new OutboxDestinations(node, log, homes));
        claims = new SessionClaims(node, leaders, homes);
        node.api().add(new SessionOperations(node, log, leaders, claims).service());
        node.api()
                .addInternal(ApiService.of(SessionNodeServiceGrpc.getServiceDescriptor())
                        .unary(SessionNodeServiceGrpc.getWriteSessionsMethod(), leaders::write)
                        .unary(SessionNodeServiceGrpc.getConfirmSessionsMethod(), leaders::confirm)
                        .unary(SessionNodeServiceGrpc.getAwaitOutboxMethod(), leaders::await)
                        .unary(SessionNodeServiceGrpc.getReadSessionsMethod(), leaders::read)
                        .unary(
                                SessionNodeServiceGrpc.getEndConnectionMethod(),
                                (context, request) -> claims.endHere(request))
                        .build());
        ticks = new RepeatedTask(
                leaders::tick,
                () -> node.state().image().topic(SystemTopics.SESSIONS) != null,
                SessionCoordinator.TICK.toMillis(),
                node.executor(),
                node.timer());
        MetricRegistry registry = node.metrics().registry();
        registry.register("holdfast.sessions.connected", (Gauge<Long>) claims::count);
        registry.register("holdfast.sessions.stored", (Gauge<Long>) () -> leaders.sum(SessionTable::sessionCount));
        registry.register("holdfast.sessions.bytes", (Gauge<Long>) () -> leaders.sum(SessionTable::sessionBytes));
        registry.register("holdfast.sessions.outbox", (Gauge<Long>) () -> leaders.sum(SessionTable::outboxCount));
    }

    /**
     * Begins or resumes the session of a client, and ends the connection that has it. The caller must close the result, also if its
     * connection has ended meanwhile.
     *
     * @param onLost ends the connection. It is called at most once, on any thread, possibly before the future completes; it must not block
     */
    public CompletableFuture<OwnedSession> claim(
            RequestContext context, SessionRequest request, BiConsumer<DisconnectReason, String> onLost) {
        return FutureFailures.caught(() -> claims.claim(context, request, onLost));
    }

    /** Completes with the names of the shared subscriptions of all sessions. Fails if a shard does not answer. */
    public CompletableFuture<Set<String>> sharedSubscriptions() {
        Set<String> names = ConcurrentHashMap.newKeySet();
        return scan(
                        ReadSessionsRequest.Builder::setSharingAfter,
                        page -> page.getRowsList().stream()
                                .flatMap(row -> SessionParts.subscriptions(row).getSubscriptionsList().stream())
                                .filter(subscription -> !subscription.getGroup().isEmpty())
                                .forEach(subscription -> names.add(subscription.getName())))
                .thenApply(ok -> names);
    }

    /** Visits the pages of all stored sessions, on several threads. Fails if a shard does not answer. */
    public CompletableFuture<?> forEachPage(Consumer<ReadSessionsResponse> visitor) {
        return scan(ReadSessionsRequest.Builder::setSubscribedAfter, visitor);
    }

    private CompletableFuture<?> scan(
            BiConsumer<ReadSessionsRequest.Builder, String> setAfter, Consumer<ReadSessionsResponse> visitor) {
        return GrpcFutures.all(leaders.all().stream()
                .map(shard -> scan(shard, "", setAfter, visitor))
                .toList());
    }

    private CompletableFuture<Void> scan(
            GroupId shard,
            String after,
            BiConsumer<ReadSessionsRequest.Builder, String> setAfter,
            Consumer<ReadSessionsResponse> visitor) {
        ReadSessionsRequest.Builder request =
                ReadSessionsRequest.newBuilder().setShard(SessionCoordinators.named(shard));
        setAfter.accept(request, after);
        return leaders.read(node.ownRequest(), request.build())
                .thenComposeAsync(
                        page -> {
                            visitor.accept(page);
                            return page.hasMoreAfter()
                                    ? scan(shard, page.getMoreAfter(), setAfter, visitor)
                                    : CompletableFuture.completedFuture(null);
                        },
                        node.executor());
    }

    /** Blocks until the connections of this node have closed their sessions, for at most 5 s. */
    public void drain() {
        try {
            claims.allClosed().get(DRAIN_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("{} sessions are not closed yet, while this node stops", claims.count());
        }
    }

    @Override
    public void close() {
        ticks.close();
    }
}
