package io.holdfast.protocols.jms;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The messages that a local transaction sends and accepts. They stay in memory until its commit. On the event loop. */
public final class JmsTransaction {
    public static final String NO_XA = "use a local transaction: XA transactions are not supported";

    private static final int OWN_BYTES = 512;

    private final JmsSession session;
    private final List<BrokerMessage> messages = new ArrayList<>();
    private final List<JmsDelivery> accepted = new ArrayList<>();
    private CompletableFuture<?> steps = CompletableFuture.completedFuture(null);
    private long bytes;

    /** @throws Refusal if the node has no memory for it */
    public JmsTransaction(JmsSession session) {
        this.session = session;
        count(OWN_BYTES);
    }

    private void count(long more) {
        session.memory.take(more);
        bytes += more;
    }

    void add(BrokerMessage message, long heapBytes) {
        count(heapBytes);
        messages.add(message);
    }

    public void accept(JmsDelivery delivery) {
        if (delivery.hasEnded()) {
            failAsNotHeld();
        } else if (delivery.enlist()) {
            accepted.add(delivery);
        }
    }

    /** If the step throws or fails, so does the commit. */
    public <T> CompletableFuture<T> step(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<T> step = FutureFailures.caught(work);
        steps = CompletableFuture.allOf(steps, step);
        return step;
    }

    public boolean acceptsMessages() {
        return !accepted.isEmpty();
    }

    public void fail(Refusal why) {
        step(() -> CompletableFuture.failedFuture(why));
    }

    /** The client accepts a message that has gone back to its queue. */
    public void failAsNotHeld() {
        fail(Refusal.invalid("receive the messages again: the consumer no longer holds them"));
    }

    public boolean hasFailed() {
        return steps.isCompletedExceptionally();
    }

    /**
     * Completes on the event loop. After a failed step, it rolls back. If the commit itself fails, the accepted messages return to their
     * queues.
     */
    public CompletableFuture<Void> commit() {
        return steps.thenComposeAsync(
                        ok -> session.commit(
                                messages,
                                accepted.stream().map(JmsDelivery::handOver).toList()),
                        session.connection.loop())
                .thenAccept(results -> {
                    if (results.contains(Published.NOT_STORED) || results.contains(Published.REJECTED)) {
                        throw Refusal.of(
                                        ErrorReason.ERROR_REASON_TOPIC_FULL,
                                        "the transaction has committed, but a temporary queue had no room for one of its messages")
                                .withUnknownOutcome();
                    }
                })
                .whenCompleteAsync((ok, failure) -> rollBack(), session.connection.loop());
    }

    /** The client still holds the accepted messages, unless it has let go of them meanwhile. */
    public void rollBack() {
        accepted.forEach(JmsDelivery::delist);
        session.memory.release(bytes);
        bytes = 0;
    }
}
