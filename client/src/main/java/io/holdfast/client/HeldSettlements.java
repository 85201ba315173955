package io.holdfast.client;

import io.holdfast.client.grpc.QueueMessages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Holds the accept of a record back until its results are stored. If one of them has failed, it retries the record instead. No thread
 * waits. The settlements of a run keep their order, and no record of a run is accepted after one that was not. Thread-safe.
 */
final class HeldSettlements {
    private final SendLedger ledger;
    private final QueueStream stream;
    private final Executor callbacks;
    private final Map<QueueDelivery, CompletableFuture<Sent>> held = new ConcurrentHashMap<>();

    /** @param obstacle why the stream has got another settlement instead of the accept */
    private record Sent(Optional<HoldfastException> obstacle, CompletableFuture<Void> result) {}

    HeldSettlements(SendLedger ledger, QueueStream stream, Executor callbacks) {
        this.ledger = ledger;
        this.stream = stream;
        this.callbacks = callbacks;
    }

    /** @param next the record whose turn comes after this one */
    CompletableFuture<Void> add(QueueDelivery delivery, Settlement settlement, @Nullable QueueDelivery next) {
        boolean accepts = settlement.outcome() == Settlement.Outcome.ACCEPT;
        CompletableFuture<Sent> sent = delivery.predecessor()
                .thenCombine(accepts ? ledger.resultsOf(delivery.input()) : SendLedger.STORED, (before, own) -> {
                    if (accepts && before.isPresent()) {
                        return instead(settlement, Settlement.Outcome.RELEASE, before.get());
                    }
                    return own.isPresent()
                            ? instead(settlement, Settlement.Outcome.RETRY, own.get())
                            : new Sent(own, stream.settle(QueueMessages.toProto(settlement)));
                });
        if (next != null) {
            next.follow(sent.thenApply(Sent::obstacle));
        }
        if (sent.isDone()) {
            return sent.join().result();
        }
        held.put(delivery, sent);
        sent.thenRun(() -> held.remove(delivery));
        return sent.thenComposeAsync(Sent::result, callbacks); // code of users must not run with the lock of a producer
    }

    private Sent instead(Settlement accept, Settlement.Outcome outcome, HoldfastException why) {
        Settlement other = new Settlement(accept.lease(), outcome, null, why.getMessage());
        return new Sent(
                Optional.of(why), stream.settle(QueueMessages.toProto(other)).handle((none, failure) -> {
                    throw why;
                }));
    }

    /** The records whose settlements the stream has not got yet. */
    Set<QueueDelivery> records() {
        return held.keySet();
    }

    /** Waits until the stream has the settlements that are held now, or until the deadline. */
    void await(long deadline) throws InterruptedException {
        for (CompletableFuture<Sent> sent : List.copyOf(held.values())) {
            Timeouts.await(sent, deadline);
        }
    }
}
