package io.holdfast.node.peer;

/**
 * Carries the messages of a {@link PeerStream} to another node, in order. Any thread; no method blocks.
 *
 * @param <S> the messages that this node sends
 */
public interface PeerTransport<S> {
    /** Does nothing after {@link #close}. */
    void send(S message);

    void close();
}
