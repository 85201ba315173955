package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Answers the requests for some paths. Called on the event loop of the connection; must not block. */
@FunctionalInterface
interface Pages {
    /**
     * Decides by its headers whether a request is accepted. The node does not store the body of a refused request.
     *
     * @throws Refusal if the request is refused
     * @throws WouldBlock if the decision needs another thread
     */
    Opened open(RequestHead head);

    /** The answer to a request that has failed. */
    default Answer refusal(Throwable failure, RequestHead head) {
        return Problems.answer(failure, head);
    }

    /**
     * A request that may send its body.
     *
     * @param bodyBytesMax a larger body is refused
     * @param answer is called with the complete body, on the event loop
     */
    record Opened(int bodyBytesMax, Function<byte[], CompletableFuture<Answer>> answer) {
        static Opened withoutBody(Answer answer) {
            return new Opened(0, body -> CompletableFuture.completedFuture(answer));
        }
    }
}
