package io.holdfast.protocols.mqtt.retained;

import com.google.common.cache.CacheBuilder;
import io.holdfast.internal.v1.AwaitDeliveryRequest;
import io.holdfast.internal.v1.AwaitDeliveryResponse;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedNodeServiceGrpc;
import io.holdfast.node.request.NodeContext;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The MQTT messages that nodes have retained and not delivered yet. A subscriber that got one from the table would then get the older ones
 * that are still on their way. In memory only. Any thread; no method blocks.
 */
final class UndeliveredMessages {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    /** Outlasts a failover of the topic. An older message counts as delivered. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int WITHDRAWN_MAX = 10_000;

    private final NodeContext node;
    private final Supplier<CompletableFuture<Void>> liveDelivered;

    /** Those of this node, by subject. */
    private final Map<String, CompletableFuture<Void>> local = new ConcurrentHashMap<>();

    /** A reader may have got one of these from the table before it was withdrawn. */
    private final Set<RetainWriter> withdrawn = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .expireAfterWrite(PATIENCE)
            .maximumSize(WITHDRAWN_MAX)
            .<RetainWriter, Boolean>build()
            .asMap());

    UndeliveredMessages(NodeContext node, Supplier<CompletableFuture<Void>> liveDelivered) {
        this.node = node;
        this.liveDelivered = liveDelivered;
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
    CompletableFuture<Set<RetainWriter>> await(List<RetainedMessages.Retained> messages) {
        long sinceMs = WallClock.millis() - PATIENCE.toMillis();
        AwaitDeliveryRequest.Builder recent = AwaitDeliveryRequest.newBuilder();
        messages.stream()
                .filter(one -> one.retainedMs() > sinceMs)
                .forEach(one -> recent.addSubjects(one.subject().toString()).addWriters(one.writer()));
        AwaitDeliveryRequest request = recent.build();
        if (request.getSubjectsCount() == 0) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return node.forwarder()
                .askAll(
                        PATIENCE,
                        () -> awaitHere(request),
                        other -> RetainedNodeServiceGrpc.newFutureStub(other).awaitDelivery(request))
                .thenApply(answers -> answers.stream()
                        .flatMap(answer -> answer.getWithdrawnList().stream())
                        .collect(Collectors.toSet()));
    }

    CompletableFuture<AwaitDeliveryResponse> awaitHere(AwaitDeliveryRequest request) {
        return CompletableFuture.allOf(request.getSubjectsList().stream()
                        .map(subject -> local.getOrDefault(subject, DONE))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(ok -> liveDelivered.get())
                .thenApply(ok -> AwaitDeliveryResponse.newBuilder()
                        .addAllWithdrawn(request.getWritersList().stream()
                                .filter(withdrawn::contains)
                                .toList())
                        .build());
    }
}
