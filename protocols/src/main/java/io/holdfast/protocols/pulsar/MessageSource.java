package io.holdfast.protocols.pulsar;

import io.holdfast.v1.Start;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.CommandRedeliverUnacknowledgedMessages;
import org.apache.pulsar.common.api.proto.MessageIdData;

/**
 * What supplies a {@link PulsarConsumer} with messages: a durable subscription, or a reader. On the event loop. A future can
 * complete on any thread.
 */
interface MessageSource {
    /** The topic exists by now. No method but {@link #close} is called until this has succeeded. */
    CompletableFuture<?> start();

    /** The client has room for so many further messages. */
    void flow(int permits);

    void acknowledge(CommandAck ack);

    /** Completes when the acknowledgements so far are stored. */
    CompletableFuture<?> synced();

    /** A command without ids means all unacknowledged messages. */
    void redeliver(CommandRedeliverUnacknowledgedMessages command);

    /**
     * Moves the position. The consumer is disconnected afterwards, and its client subscribes again.
     *
     * @param mayMeanBatch whether the offset can stand for any message of the producer's batch that begins there
     */
    CompletableFuture<?> seek(Start to, boolean mayMeanBatch);

    /** The offset before which all messages are acknowledged. */
    CompletableFuture<Long> firstUnacknowledged();

    /** Changes an id that has an offset as its entry, if the client gets that message under another id. Any thread. */
    default void showAsDelivered(MessageIdData id) {}

    /** Deletes the position. The consumer is closed afterwards. */
    CompletableFuture<?> unsubscribe(boolean isForced);

    /** Called once, also while {@link #start} runs or after it has failed. */
    CompletableFuture<?> close();
}
