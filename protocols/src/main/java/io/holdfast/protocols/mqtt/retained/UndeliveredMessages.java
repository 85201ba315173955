package io.holdfast.protocols.mqtt.retained;

import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.internal.v1.AwaitDeliveryRequest;
import io.holdfast.internal.v1.AwaitDeliveryResponse;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedNodeServiceGrpc;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The MQTT messages that nodes have retained and not delivered yet. A subscriber that got one from the table would then get the older ones
 * that are still on their way. In memory only. Any thread; no method blocks.
 */
final class UndeliveredMessages {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** An older message counts as delivered. It includes the difference between clocks. */
    private static final long RECENT_MS = 10_000;

    private static final int WITHDRAWN_MAX = 10_000;

    private final NodeContext node;
    private final LiveBus bus;

    /** Those of this node, by subject. */
    private final Map<String, CompletableFuture<Void>> local = new ConcurrentHashMap<>();

    /** A reader may have got one of these from the table before it was withdrawn. */
    private final Set<RetainWriter> withdrawn = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(RECENT_MS))
            .maximumSize(WITHDRAWN_MAX)
            .<RetainWriter, Boolean>build()
            .asMap());

    UndeliveredMessages(NodeContext node, LiveBus bus) {
        this.node = node;
        this.bus = bus;
    }

    void add(Subject subject, CompletableFuture<Void> delivered) {
        String name = subject.toString();
        CompletableFuture<Void> all =
                local.merge(name, delivered.exceptionally(refused -> null), CompletableFuture::allOf);
        all.thenRun(() -> local.remove(name, all));
    }

    void withdraw(RetainWriter writer) {
        withdrawn.add(writer);
    }

    /** Completes when all nodes that answer in time have delivered these messages, with those that were withdrawn instead. Never fails. */
    CompletableFuture<Set<RetainWriter>> await(List<RetainedMessages.Retained> messages, boolean isExactlyOnce) {
        Duration patience = isExactlyOnce ? Duration.ofMillis(RECENT_MS) : PATIENCE;
        long sinceMs = WallClock.millis() - RECENT_MS;
        AwaitDeliveryRequest.Builder recent = AwaitDeliveryRequest.newBuilder();
        messages.stream()
                .filter(one -> one.retainedMs() > sinceMs)
                .forEach(one -> recent.addSubjects(one.subject().toString()).addWriters(one.writer()));
        AwaitDeliveryRequest request = recent.build();
        if (request.getSubjectsCount() == 0 || !node.state().image().supports(FeatureLevel.THIRD)) {
            return CompletableFuture.completedFuture(Set.of());
        }
        Set<RetainWriter> found = ConcurrentHashMap.newKeySet();
        return CompletableFuture.allOf(node.state().image().nodes().keySet().stream()
                        .filter(id -> !node.state().isDown(id))
                        .map(id -> DONE.thenCompose(ok -> GrpcFutures.outsideRequest(() -> ask(id, request, patience)))
                                .thenAccept(answer -> found.addAll(answer.getWithdrawnList())))
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, patience.toNanos(), TimeUnit.NANOSECONDS)
                .handle((ok, unreachable) -> Set.copyOf(found));
    }

    private CompletableFuture<AwaitDeliveryResponse> ask(int id, AwaitDeliveryRequest request, Duration patience) {
        return node.forwarder()
                .runOn(
                        node.ownRequest().withDeadline(patience),
                        id,
                        () -> awaitHere(request),
                        other -> RetainedNodeServiceGrpc.newFutureStub(other).awaitDelivery(request));
    }

    CompletableFuture<AwaitDeliveryResponse> awaitHere(AwaitDeliveryRequest request) {
        return CompletableFuture.allOf(request.getSubjectsList().stream()
                        .map(subject -> local.getOrDefault(subject, DONE))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(ok -> bus.delivered())
                .thenApply(ok -> AwaitDeliveryResponse.newBuilder()
                        .addAllWithdrawn(request.getWritersList().stream()
                                .filter(withdrawn::contains)
                                .toList())
                        .build());
    }
}
