package io.holdfast.protocols.mqtt.wire;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.ReplyQueue;
import io.holdfast.node.request.Errors;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the packets of one MQTT client in their order, each when the core has done its work. On the event loop. */
final class MqttReplyQueue {
    /** With so many waiting answers, the connection reads no further packet until half of them are sent. */
    private static final int WAITING_MAX = 2 * PublishHandler.IN_FLIGHT_MAX;

    private final ReplyQueue replies;

    MqttReplyQueue(CommandConnection connection) {
        replies = new ReplyQueue(connection::execute, connection::pauseUntil, WAITING_MAX);
    }

    /** @param answer gets null, or why the work has failed */
    void after(CompletableFuture<?> work, Consumer<@Nullable Refusal> answer) {
        replies.add(work, 1, () -> answer.accept(refusal(work)));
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

    /** Sends no further answer: the client must not learn of a later success before it repeats an earlier packet. */
    void discard() {
        replies.discard();
    }
}
