package io.holdfast.node.gateway.kafka;

import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Decides which earlier requests of a connection a request waits for. Kafka's brokers run one request of a connection at a time. A node runs
 * them together, so that their writes share flushes, except where a client could notice it. One thread at a time.
 */
final class RequestOrder {
    /** Requests that read committed offsets, or after which the member may not commit any more. */
    private static final Set<KafkaApi> AFTER_COMMITS = EnumSet.of(
            KafkaApi.OFFSET_FETCH, KafkaApi.JOIN_GROUP, KafkaApi.LEAVE_GROUP, KafkaApi.CONSUMER_GROUP_HEARTBEAT);

    private final Executor inOrder;
    private final CompletableFuture<?> closed;
    private CompletableFuture<?> fetchSent = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> listSent = CompletableFuture.completedFuture(null);
    /** Completes when all commits so far have their response, and the requests that waited for them have begun. */
    private CompletableFuture<?> groupTurn = CompletableFuture.completedFuture(null);

    /**
     * @param inOrder runs one task at a time, among them the calls of {@link #begin}
     * @param closed completes when the connection has closed
     */
    RequestOrder(Executor inOrder, CompletableFuture<?> closed) {
        this.inOrder = inOrder;
        this.closed = closed;
    }

    /**
     * Starts the next request, now or later.
     *
     * @param answered completes when the request has a response or has failed. It is cancelled for one that never starts
     * @param sent completes when the socket has taken the response; never if the connection closes before
     */
    void begin(KafkaApi api, CompletableFuture<?> answered, CompletableFuture<?> sent, Runnable start) {
        if (api == KafkaApi.FETCH) { // one at a time, since responses are large
            startAfter(fetchSent, answered, start);
            fetchSent = sent;
        } else if (api.lists() && !AFTER_COMMITS.contains(api)) {
            if (listSent.isDone()) {
                start.run();
            } else {
                startAfter(listSent, answered, start);
            }
            listSent = sent;
        } else if (AFTER_COMMITS.contains(api) && !groupTurn.isDone()) {
            groupTurn = groupTurn.whenCompleteAsync((ok, failure) -> start.run(), inOrder);
        } else {
            if (api == KafkaApi.OFFSET_COMMIT) {
                groupTurn = CompletableFuture.allOf(groupTurn, answered);
            }
            start.run();
        }
    }

    private void startAfter(CompletableFuture<?> earlierSent, CompletableFuture<?> answered, Runnable start) {
        CompletableFuture.anyOf(earlierSent, closed)
                .thenRunAsync(
                        () -> {
                            if (closed.isDone()) {
                                answered.cancel(false);
                            } else {
                                start.run();
                            }
                        },
                        inOrder);
    }
}
