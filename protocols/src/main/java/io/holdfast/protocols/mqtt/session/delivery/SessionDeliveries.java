package io.holdfast.protocols.mqtt.session.delivery;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.DeliveryNodeServiceGrpc;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.ListSlowSessionsRequest;
import io.holdfast.internal.v1.ListSlowSessionsResponse;
import io.holdfast.internal.v1.SlowSession;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Delivers messages to the MQTT sessions of this node. It passes the time and changes of homes on to them. Any thread. */
public final class SessionDeliveries implements AutoCloseable {
    private static final long TICK_MS = 1_000;
    private static final long SWEEP_MS = 20_000;
    private static final int SLOW_SESSIONS_BYTES_MAX = 1 << 20;

    private final DeliveryContext resources;
    private final Set<SessionDelivery> sessions = ConcurrentHashMap.newKeySet();
    private final List<RepeatedTask> rounds;
    private final Runnable watcher = this::stateChanged;
    private final Runnable checkSoon;
    private MetadataImage seen;

    /**
     * The row of a session, as of its claim.
     *
     * @param isPersistent false if the session ends with its connection. Nothing is written then
     * @param subscriptions by the number of their page
     */
    public record Stored(
            boolean isPersistent,
            Map<Integer, StoredSubscriptions> subscriptions,
            DeliveryProgress progress,
            Writer writer) {}

    /** Replaces parts of a session's row. */
    public interface Writer {
        /** @param pages those that have changed */
        CompletableFuture<Void> save(
                Map<Integer, StoredSubscriptions> pages, boolean shares, DeliveryProgress progress);
    }

    /**
     * @param queues delivers queue groups
     * @param sharedSubscriptions finds the names of the shared subscriptions of all stored sessions
     */
    public SessionDeliveries(
            NodeContext node,
            ApiCalls api,
            UserRates rates,
            FallbackTopic fallback,
            LoggedQueues queues,
            RetainedMessages retained,
            Supplier<CompletableFuture<Set<String>>> sharedSubscriptions) {
        MetadataRefresh refresh = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        MetricRegistry registry = node.metrics().registry();
        TopicReads logs = new TopicReads(node, api);
        resources = new DeliveryContext(
                node,
                refresh,
                rates,
                fallback,
                logs,
                new TopicTails(logs, node.memory().share(MemoryUse.SESSION_TAILS), node.executor()),
                new SharedGroups(node, api, queues, refresh, sharedSubscriptions),
                new RetainedReads(retained, node.executor()),
                new ReadAheadMemory(node.memory().share(MemoryUse.RESPONSES), System::nanoTime),
                registry.counter("holdfast.sessions.missed.records"));
        registry.register("holdfast.sessions.read.bytes", (Gauge<Long>)
                () -> resources.tails().bytes() + resources.readAhead().bytes.get());
        node.api()
                .addInternal(ApiService.of(DeliveryNodeServiceGrpc.getServiceDescriptor())
                        .unary(
                                DeliveryNodeServiceGrpc.getListSlowSessionsMethod(),
                                (context, request) -> slowSessions(request))
                        .build());
        seen = resources.image();
        checkSoon = ThreadPools.coalescing(node.executor(), () -> sessions.forEach(SessionDelivery::checkAgain));
        node.state().watch(watcher);
        rounds = List.of(
                new RepeatedTask(this::tick, TICK_MS, node.executor(), node.timer()),
                new RepeatedTask(resources.shares()::sweep, SWEEP_MS, node.executor(), node.timer()));
    }

    /**
     * Completes when the stored subscriptions work again. The caller must then close the result. Only on the thread of the listener.
     *
     * @param router the connection's, with which it publishes too
     */
    public CompletableFuture<SessionDelivery> open(
            Supplier<RequestContext> contexts,
            RouterSession router,
            Stored stored,
            SessionRequest request,
            SessionListener listener) {
        SessionConnection client = new SessionConnection(request.clientId(), contexts, router, listener);
        SessionDelivery session = new SessionDelivery(resources, client, stored, request.receiveMax(), this::forget);
        sessions.add(session);
        resources.node().access().openCalls().add(session);
        return session.resume(stored)
                .thenApply(ok -> session)
                .exceptionallyAsync(
                        failure -> {
                            session.close();
                            throw Errors.refusal(failure);
                        },
                        listener.thread());
    }

    private void forget(SessionDelivery session) {
        sessions.remove(session);
        resources.node().access().openCalls().remove(session);
    }

    /** The sessions that do not fit into the response count as one that waits for all records. */
    public CompletableFuture<ListSlowSessionsResponse> slowSessions(ListSlowSessionsRequest request) {
        Map<Long, List<Long>> goals = SessionOffsets.of(request.getGoalsList());
        return GrpcFutures.all(
                        sessions.stream().map(session -> session.ifSlow(goals)).toList())
                .thenApply(all -> {
                    ListSlowSessionsResponse.Builder response = ListSlowSessionsResponse.newBuilder();
                    int bytes = 0;
                    for (SlowSession slow :
                            all.stream().flatMap(Optional::stream).toList()) {
                        bytes += slow.getSerializedSize();
                        if (bytes > SLOW_SESSIONS_BYTES_MAX) {
                            response.addSessionsBuilder()
                                    .setClientId(slow.getClientId())
                                    .addFilters(">");
                            break;
                        }
                        response.addSessions(slow);
                    }
                    return response.build();
                });
    }

    private void tick() {
        resources.tails().tick(resources.image());
        resources.logs().forgetDeletedTopics(resources.image());
        sessions.forEach(SessionDelivery::tick);
    }

    private synchronized void stateChanged() {
        MetadataImage image = resources.image();
        boolean concernsSessions = image.homes() != seen.homes();
        seen = image;
        if (concernsSessions && !sessions.isEmpty()) {
            checkSoon.run();
        }
    }

    @Override
    public void close() {
        resources.node().state().unwatch(watcher);
        rounds.forEach(RepeatedTask::close);
        resources.tails().close();
    }
}
