package io.holdfast.protocols.nats.jetstream;

import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The call that gets the next messages of a consumer. On the event loop. */
interface ConsumerSource {
    /** Null if the consumer was deleted. */
    @Nullable
    ConsumerDeclaration declaration();

    /** Completes, on any thread, when there are messages, the wait is over, or the context is cancelled. */
    CompletableFuture<List<Delivery>> take(RequestContext context, Demand.Limits limits);

    /** Called after each take. The client has got the first messages, and does not get the others. */
    void sent(List<Delivery> taken, int count);

    /** The client is still interested. Called a few times per second. */
    void keepAlive(ConsumerDeclaration consumer, boolean isInTake);

    /** What was delivered so far, if that is known without a call. */
    default DescribeStreamConsumerResponse progress() {
        return DescribeStreamConsumerResponse.getDefaultInstance();
    }
}
