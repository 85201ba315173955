package io.holdfast.protocols.mqtt.wire;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.request.Errors;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the packets of one MQTT client in their order, each when the core has done its work. On the event loop. */
final class MqttReplyQueue {
    /** With so many waiting answers, the connection reads no further packet until half of them are sent. */
    private static final int WAITING_MAX = 2 * PublishHandler.IN_FLIGHT_MAX;

    private final CommandConnection connection;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** The event loop will look at the first answer again. */
    private boolean isWatching;

    private @Nullable CompletableFuture<Void> room;

    private record Waiting(CompletableFuture<?> work, Runnable answer) {}

    MqttReplyQueue(CommandConnection connection) {
        this.connection = connection;
    }

    /** @param answer gets null, or why the work has failed */
    void after(CompletableFuture<?> work, Consumer<@Nullable Refusal> answer) {
        waiting.add(new Waiting(work, () -> answer.accept(refusal(work))));
        if (waiting.size() == 1 && !isWatching) {
            sendFinished();
        } else if (waiting.size() >= WAITING_MAX && room == null) {
            room = new CompletableFuture<>();
            connection.pauseUntil(room);
        }
    }

    /** Runs when all earlier answers are sent. */
    void next(Runnable answer) {
        after(CompletableFuture.completedFuture(null), none -> answer.run());
    }

    /** Of work that is done; null if it has succeeded. */
    static @Nullable Refusal refusal(CompletableFuture<?> work) {
        return work.isCompletedExceptionally()
                ? work.handle((none, failure) -> Errors.refusal(failure)).join()
                : null;
    }

    private void sendFinished() {
        isWatching = true; // an answer can add another one
        while (!waiting.isEmpty() && waiting.element().work().isDone()) {
            waiting.remove().answer().run();
        }
        if (room != null && waiting.size() <= WAITING_MAX / 2) {
            room.complete(null);
            room = null;
        }
        isWatching = !waiting.isEmpty();
        if (isWatching) {
            waiting.element().work().whenComplete((result, failure) -> connection.execute(this::sendFinished));
        }
    }

    /** Sends no further answer: the client must not learn of a later success before it repeats an earlier packet. */
    void discard() {
        waiting.clear();
    }
}
