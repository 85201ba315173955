package io.holdfast.protocols.mqtt.session.publish;

import com.google.common.base.Suppliers;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.mqtt.session.client.FinalRefusals;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages of one MQTT connection in order while some of them wait: to be retained, or for their topic. They all wait at the same
 * time. Only on the connection's thread.
 */
final class PublishQueue {
    /** The connection pauses above it, until the queue is empty. */
    static final int BYTES_MAX = 1 << 20;

    /** The objects of a waiting message, roughly. */
    private static final int MESSAGE_BYTES = 512;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final FutureSequencer steps;
    private final SubjectOrder subjectOrder;
    private final boolean repeatsRefused;
    /** Of the messages that wait; 0 only if there are none. */
    private long bytes;

    private @Nullable CompletableFuture<Void> room;

    /** Why the client must send a message again on its next connection. Any thread sets it. */
    private volatile @Nullable Refusal interruption;

    /** @param repeatsRefused whether the client sends a message again even after a final refusal */
    PublishQueue(Executor thread, SubjectOrder subjectOrder, boolean repeatsRefused) {
        steps = new FutureSequencer(thread);
        this.subjectOrder = subjectOrder;
        this.repeatsRefused = repeatsRefused;
    }

    /** Returns true if a message of QoS 0 need not wait. The caller must then publish it at once. */
    boolean tryPass(Subject subject) {
        boolean isFree = bytes == 0 && subjectOrder.isFree(subject) && interruption == null;
        if (isFree) {
            subjectOrder.sentLive(subject);
        }
        return isFree;
    }

    /**
     * Takes the step of a message when it is ready, has its turn, and the earlier ones have begun. The result fails with a refusal if {@code ready} or
     * the step does. If the client will send that message again, the later ones fail too: they would overtake it.
     */
    CompletableFuture<Void> add(
            Subject subject,
            Qos qos,
            int messageBytes,
            CompletableFuture<?> ready,
            Supplier<CompletableFuture<Void>> step) {
        return add(subject, qos, messageBytes, ready, () -> subjectOrder.await(subject, qos), step);
    }

    /** For a message that needs no step. It does not get the refusal of a will, because it may be the duplicate of a stored one. */
    CompletableFuture<Void> addResult(Subject subject, Qos qos, CompletableFuture<Void> result) {
        return add(
                subject,
                qos,
                0,
                DONE,
                () -> subjectOrder.await(subject, qos).exceptionally(ofWill -> null),
                () -> result);
    }

    private CompletableFuture<Void> add(
            Subject subject,
            Qos qos,
            int messageBytes,
            CompletableFuture<?> ready,
            Supplier<CompletableFuture<Void>> turn,
            Supplier<CompletableFuture<Void>> step) {
        Supplier<CompletableFuture<?>> inTurn =
                Suppliers.memoize(() -> interruption == null ? CompletableFuture.allOf(ready, turn.get()) : ready);
        return enqueue(messageBytes, inTurn, () -> {
            CompletableFuture<Void> result = take(inTurn.get(), step).whenComplete((ok, failure) -> {
                if (failure != null) {
                    refused(Errors.refusal(failure));
                }
            });
            if (qos == Qos.AT_MOST_ONCE) {
                subjectOrder.sentLive(subject);
            } else {
                subjectOrder.storing(subject, qos, result.exceptionally(failure -> null));
            }
            return result;
        });
    }

    private CompletableFuture<Void> take(CompletableFuture<?> ready, Supplier<CompletableFuture<Void>> step) {
        try {
            ready.join();
            Refusal earlier = interruption;
            return earlier == null ? step.get() : CompletableFuture.failedFuture(earlier);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(Errors.refusal(e));
        }
    }

    private void refused(Refusal refusal) {
        if (isSentAgain(refusal)) {
            interruption = refusal;
        }
    }

    /** Whether the client repeats a message after this refusal. Any thread. */
    boolean isSentAgain(Refusal refusal) {
        return repeatsRefused || !FinalRefusals.isFinal(refusal);
    }

    /** Takes a step when all messages so far have begun or failed. */
    CompletableFuture<Void> afterAll(Supplier<CompletableFuture<Void>> step) {
        return enqueue(0, () -> DONE, step);
    }

    /** @param ready is asked when the earlier messages have begun, and then always has the same result */
    private CompletableFuture<Void> enqueue(
            int messageBytes, Supplier<CompletableFuture<?>> ready, Supplier<CompletableFuture<Void>> step) {
        if (bytes == 0 && ready.get().isDone()) {
            return step.get();
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        bytes += messageBytes + MESSAGE_BYTES;
        steps.add(ready::get);
        steps.add(() -> {
            step.get().whenComplete((ok, failure) -> {
                if (failure == null) {
                    result.complete(null);
                } else {
                    result.completeExceptionally(Errors.refusal(failure));
                }
            });
            bytes -= messageBytes + MESSAGE_BYTES; // after the step, so that a message which it causes comes last
            return DONE;
        });
        return result;
    }

    /** Null if the connection may go on. */
    @Nullable
    CompletableFuture<Void> room() {
        if (room == null || room.isDone()) {
            room = bytes > BYTES_MAX ? steps.whenEmpty() : null;
        }
        return room;
    }
}
