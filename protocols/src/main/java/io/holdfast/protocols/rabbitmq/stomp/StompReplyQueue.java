package io.holdfast.protocols.rabbitmq.stomp;

import com.codahale.metrics.Counter;
import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.ReplyQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the RECEIPT and ERROR frames of one STOMP connection, in the order of the frames that they answer, and ends the connection after the
 * last one. On the event loop.
 */
final class StompReplyQueue {
    static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** While the answers that wait take more memory, the connection reads no further frames. */
    private static final int WAITING_BYTES_MAX = 1 << 20;

    private static final int ANSWER_BYTES = 128;

    private final CommandConnection connection;
    private final Counter errors;
    private final Runnable onEnding;
    private final Runnable onEnded;
    private final ReplyQueue replies;
    private StompVersion version = StompVersion.V1_0;
    private boolean isEnding;
    private boolean hasEnded;

    /**
     * @param onEnding runs as soon as it is certain that the connection ends
     * @param onEnded runs after the last answer
     */
    StompReplyQueue(CommandConnection connection, Counter errors, Runnable onEnding, Runnable onEnded) {
        this.connection = connection;
        this.errors = errors;
        this.onEnding = onEnding;
        this.onEnded = onEnded;
        this.replies = new ReplyQueue(connection::execute, connection::pauseUntil, WAITING_BYTES_MAX + 1);
    }

    void use(StompVersion agreed) {
        version = agreed;
    }

    StompVersion version() {
        return version;
    }

    /** Whether the connection only waits for its last answers. It handles no further frames. */
    boolean isEnding() {
        return isEnding;
    }

    /** Answers with an ERROR if the outcome is a failure; otherwise with a RECEIPT, if the client has asked for one. */
    void add(CompletableFuture<?> outcome, @Nullable ByteString receipt) {
        add(outcome, receipt, null);
    }

    /** @param then runs after a success has been answered */
    private void add(CompletableFuture<?> outcome, @Nullable ByteString receipt, @Nullable Runnable then) {
        if (hasEnded) {
            return;
        }
        StompError known = outcome.isDone() ? errorOf(outcome) : null;
        int bytes = ANSWER_BYTES + (receipt == null ? 0 : receipt.size()) + (known == null ? 0 : known.detail.length());
        CompletableFuture<?> kept = known == null ? outcome : CompletableFuture.failedFuture(known);
        if (known != null && known.isFatal) {
            beginToEnd();
        }
        replies.add(kept, bytes, () -> send(errorOf(kept), receipt, then));
    }

    /** Runs a task when all answers so far are sent. */
    void then(Runnable task) {
        add(DONE, null, task);
    }

    void fail(StompError error) {
        add(CompletableFuture.failedFuture(error), null);
    }

    /** Reads no further frames until a step has ended, and none at all if it fails fatally. Returns its outcome. */
    <T> CompletableFuture<T> pauseFor(CompletableFuture<T> step) {
        CompletableFuture<T> checked = step.handleAsync(
                (result, failure) -> {
                    if (failure == null) {
                        return result;
                    }
                    StompError error = StompError.of(failure);
                    if (error.isFatal) {
                        beginToEnd();
                    }
                    throw error;
                },
                connection::execute);
        connection.pauseUntil(checked);
        return checked;
    }

    /** Ends the connection after this answer. */
    void addLast(CompletableFuture<?> outcome, @Nullable ByteString receipt) {
        beginToEnd();
        add(outcome, receipt, this::end);
    }

    private void beginToEnd() {
        if (!isEnding) {
            isEnding = true;
            connection.pauseUntil(connection.socket().closed());
            onEnding.run();
        }
    }

    private void send(@Nullable StompError error, @Nullable ByteString receipt, @Nullable Runnable then) {
        if (error != null) {
            errors.inc();
            connection.output().answer(error.frame(version, receipt));
            if (error.isFatal) {
                end();
            }
            return;
        }
        if (receipt != null) {
            connection
                    .output()
                    .answer(new StompFrameWriter("RECEIPT", version)
                            .header("receipt-id", receipt)
                            .end());
        }
        if (then != null) {
            then.run();
        }
    }

    private static @Nullable StompError errorOf(CompletableFuture<?> done) {
        try {
            done.join();
            return null;
        } catch (CompletionException | CancellationException e) {
            return StompError.of(e);
        }
    }

    private void end() {
        beginToEnd();
        hasEnded = true;
        replies.discard();
        connection.close();
        onEnded.run();
    }
}
