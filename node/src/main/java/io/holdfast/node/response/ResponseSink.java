package io.holdfast.node.response;

/** A connection or stream on which responses wait for their client. Any thread; must not block. */
public interface ResponseSink {
    /** Rises while the client reads, also within one response. */
    long sentBytes();

    /** Ends the connection or stream, whose owner then closes its reservations. Can be called more than once. */
    void evict();
}
