package io.holdfast.node.request;

/**
 * Serves one kind of stream, independent of the protocol.
 *
 * @param <Q> messages from the client
 * @param <R> messages to the client
 */
@FunctionalInterface
public interface StreamOperation<Q, R> {
    RequestStream<Q> open(RequestContext context, ResponseStream<R> to);

    /** A stream that answers a single request. */
    @FunctionalInterface
    interface Answer<Q, R> {
        void start(RequestContext context, Q request, ResponseStream<R> to);
    }

    static <Q, R> StreamOperation<Q, R> answering(Answer<Q, R> answer) {
        return (context, to) -> request -> answer.start(context, request, to);
    }
}
