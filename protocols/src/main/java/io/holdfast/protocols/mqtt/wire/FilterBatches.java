package io.holdfast.protocols.mqtt.wire;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes the filters of consecutive MQTT packets of one type to the session in batches, one batch at a time. So small packets share a write,
 * and a large one leaves the event loop to other connections in between. On the event loop.
 *
 * @param <F> a filter
 * @param <R> its result
 */
final class FilterBatches<F, R> {
    /** The connection reads no further packet while so many filters wait. */
    static final int BATCH_FILTERS = 1_000;

    private final MqttContext context;
    private final Function<List<F>, List<CompletableFuture<R>>> change;
    private final Deque<Packet<F, R>> packets = new ArrayDeque<>(0);
    private int waitingFilters;
    private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

    private record Packet<F, R>(List<F> filters, List<CompletableFuture<R>> results, CompletableFuture<Void> done) {
        List<F> rest() {
            return filters.subList(results.size(), filters.size());
        }
    }

    FilterBatches(MqttContext context, Function<List<F>, List<CompletableFuture<R>>> change) {
        this.context = context;
        this.change = change;
    }

    /** Completes when all packets so far have their answers. */
    CompletableFuture<Void> answered() {
        return answered;
    }

    /** @param answer gets the completed result of each filter */
    void add(List<F> filters, Consumer<List<CompletableFuture<R>>> answer) {
        Packet<F, R> packet = new Packet<>(filters, new ArrayList<>(), new CompletableFuture<>());
        packets.add(packet);
        if (packets.size() == 1) {
            // Earlier messages of the client arrive by a new subscription only as retained ones.
            context.replyQueue.after(context.session.settled(), none -> context.connection.execute(this::nextBatch));
        }
        CompletableFuture<Void> sent = new CompletableFuture<>();
        answered = sent;
        context.replyQueue.after(packet.done, refusal -> {
            if (refusal == null) {
                answer.accept(packet.results);
            }
            sent.complete(null);
        });
        waitingFilters += filters.size();
        if (waitingFilters >= BATCH_FILTERS) {
            context.connection.pauseUntil(sent);
        }
    }

    private void nextBatch() {
        if (context.isEnding()) {
            packets.forEach(packet -> packet.done.completeExceptionally(
                    Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "the connection ends")));
            return;
        }
        List<CompletableFuture<R>> results = change.apply(packets.stream()
                .flatMap(packet -> packet.rest().stream())
                .limit(BATCH_FILTERS)
                .toList());
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .whenComplete((ok, failure) -> context.connection.execute(() -> finished(results)));
    }

    private void finished(List<CompletableFuture<R>> results) {
        waitingFilters -= results.size();
        context.countSubscriptions();
        for (CompletableFuture<R> result : results) {
            Packet<F, R> packet = packets.element();
            packet.results.add(result);
            if (packet.rest().isEmpty()) {
                packets.remove().done.complete(null);
            }
        }
        if (!packets.isEmpty()) {
            nextBatch();
        }
    }
}
