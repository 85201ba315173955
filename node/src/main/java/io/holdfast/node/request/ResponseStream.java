package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import java.util.function.BooleanSupplier;

/**
 * The client of a stream, as its operation sees it in any protocol. The operation sets its handlers and options while it opens the stream.
 * It sends and ends from one thread at a time; the other methods are for any thread. Handlers must not block.
 *
 * @param <R> messages to the client
 */
public interface ResponseStream<R> {
    /** Sends a message. If the stream is not ready, the message is buffered. Its bytes may be reused once this call returns. */
    void send(R response);

    /** Whether the client takes a message without much buffering. */
    boolean isReady();

    /** The same for a message without records, for which the rate limits of the user do not count. */
    default boolean hasRoom() {
        return isReady();
    }

    /** Sets what runs when the stream may have become ready. */
    void onReady(Runnable handler);

    /** Asks that the stream stays ready while at most so many bytes wait for the socket. */
    void bufferUpTo(int bytes);

    /** Makes the client's messages wait for {@link #request}. Without this call, each one is passed on as it arrives. */
    void requestManually();

    /**
     * While the condition holds, messages and handlers may come on the event loop of the connection, even if the transport otherwise uses the
     * pool. The operation must pass on what could block.
     */
    default void receiveOnEventLoopWhile(BooleanSupplier condition) {}

    /** Asks for further messages of the client. */
    void request(int count);

    /** Whether the client has gone. Messages are then dropped. */
    boolean isCancelled();

    /** Sets what runs when the client goes before the stream has ended. */
    void onCancel(Runnable handler);

    /** Ends the stream without an error. */
    void end();

    /** Ends the stream with an error. */
    void fail(Refusal refusal);
}
