package io.holdfast.protocols.rabbitmq.amqp;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Counts the commands that wait in the channels of one AMQP connection. While they are few, other channels and heartbeats get through. Above
 * the limit the node stops reading, and tells the client if that lasts. On the event loop.
 */
final class WaitingCommands {
    static final int BYTES_MAX = 1 << 20;
    static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    /** The memory of a command besides its bytes. */
    private static final int COMMAND_BYTES = 256;

    private final AmqpContext context;
    private long bytes;
    private @Nullable CompletableFuture<Void> pause;
    private boolean isChecking;
    private int checksInPause;

    /** @param left completes when the command waits no longer */
    record Entry(AmqpCommand command, CompletableFuture<Void> left) {}

    WaitingCommands(AmqpContext context) {
        this.context = context;
    }

    /** Only while the connection reads the command. */
    Entry add(AmqpCommand command) {
        Entry entry = new Entry(command, new CompletableFuture<>());
        context.connection().holdUntil(entry.left, command.bytes());
        bytes += command.bytes() + COMMAND_BYTES;
        if (bytes > BYTES_MAX && pause == null) {
            CompletableFuture<Void> begun = new CompletableFuture<>();
            pause = begun;
            context.connection().pauseUntil(begun);
            if (!isChecking && context.client().wantsBlockedNotices()) {
                isChecking = true;
                context.connection().every(CHECK_PERIOD, this::check);
            }
        }
        return entry;
    }

    void remove(Entry entry) {
        entry.left.complete(null);
        bytes -= entry.command.bytes() + COMMAND_BYTES;
        CompletableFuture<Void> ended = pause;
        if (ended != null && bytes <= BYTES_MAX / 2) {
            if (checksInPause >= 2) {
                context.output().send(0, AmqpMethod.CONNECTION_UNBLOCKED);
            }
            checksInPause = 0;
            pause = null;
            ended.complete(null);
        }
    }

    private void check() {
        if (pause != null && ++checksInPause == 2) {
            context.output()
                    .send(AmqpOutput.method(0, AmqpMethod.CONNECTION_BLOCKED)
                            .shortText("earlier messages are not stored yet, or a rate limit applies"));
        }
    }
}
