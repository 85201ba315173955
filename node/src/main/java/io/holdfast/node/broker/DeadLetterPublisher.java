package io.holdfast.node.broker;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.exchange.route.Route;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.Message;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the dead letters of all queues of this node, in one line. It never works on the caller's thread, which may hold the lock of a queue.
 * Dead letters go only to queues: no user is there whose permission for a subject could be checked.
 */
public final class DeadLetterPublisher implements DeadLetterRoute {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final CompletableFuture<Started> started = new CompletableFuture<>();
    private final Line line;
    private final Allowance memory;

    private record Started(BrokerParts parts, Courier courier) {}

    /** Queues start before the {@link Broker}. Their letters wait for it. */
    public DeadLetterPublisher(NodeContext node) {
        line = new Line(node.executor());
        line.add(() -> started);
        memory = new Allowance(node.config().limits().nodeBytesInFlightMax() / 2);
    }

    void start(BrokerParts parts) {
        started.complete(new Started(parts, parts.newCourier(parts.node()::ownRequest)));
    }

    /** Only for the steps of the line. */
    private BrokerParts parts() {
        return started.join().parts;
    }

    @Override
    public CompletableFuture<Boolean> send(
            String namespace,
            String queue,
            String exchange,
            @Nullable String routingKey,
            Message message,
            Cause cause) {
        long bytes = Allowance.bytes(message);
        if (!memory.take(bytes)) {
            return CompletableFuture.failedFuture(Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED, "too many dead letters wait for their queues", RETRY_AFTER));
        }
        CompletableFuture<Fate> fate = new CompletableFuture<>();
        fate.whenComplete((known, failure) -> memory.giveBack(bytes));
        long nowMs = System.currentTimeMillis();
        line.handOver(() -> started.join()
                .courier
                .send(() -> plan(namespace, Deaths.noted(message, queue, cause, exchange, routingKey, nowMs)), fate));
        return fate.thenApply(this::isStored);
    }

    private CompletableFuture<List<Copy>> plan(String namespace, Message letter) {
        List<Copy> copies = copies(namespace, letter);
        return copies.isEmpty() && !parts().router().recentMetadata().isRecent()
                ? parts().router().recentMetadata().ensure().thenApply(ok -> copies(namespace, letter))
                : CompletableFuture.completedFuture(copies);
    }

    private List<Copy> copies(String namespace, Message letter) {
        Route all = parts().copies().route(namespace, letter.exchange(), Deaths.keys(letter), letter.headers());
        Set<String> cycle = Deaths.cycle(letter);
        Route route = new Route(outside(cycle, all.queues()), outside(cycle, all.delayed()), false);
        try {
            return parts().copies().make(letter, route).copies();
        } catch (Refusal invalid) { // it would be as invalid in each further attempt
            return List.of();
        }
    }

    private static List<DeclaredQueue> outside(Set<String> cycle, Collection<DeclaredQueue> queues) {
        return queues.stream()
                .filter(queue -> !cycle.contains(queue.getDeclaration().getName()))
                .toList();
    }

    /** A full queue does not get the letter later, because each attempt would give the other queues a further copy. */
    private boolean isStored(Fate fate) {
        if (fate == Fate.FAILED) {
            throw Refusal.later(
                            ErrorReason.ERROR_REASON_UNAVAILABLE,
                            "a queue of the dead-letter exchange did not answer in time",
                            RETRY_AFTER)
                    .withUnknownOutcome();
        }
        (fate == Fate.STORED ? parts().metrics().deadLetters : parts().metrics().unroutedDeadLetters).inc();
        return fate == Fate.STORED;
    }
}
