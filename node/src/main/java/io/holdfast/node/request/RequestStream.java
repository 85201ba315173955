package io.holdfast.node.request;

/**
 * Takes the messages of a stream's client, one at a time and in order. Must not block.
 *
 * @param <Q> messages from the client
 */
@FunctionalInterface
public interface RequestStream<Q> {
    void receive(Q request);

    /** The client sends no more messages, but still reads the responses. */
    default void halfClose() {}
}
