package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.TimestampRules;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Appends the batches of one connection in their order, to partitions that this node leads. The connection must bound the unanswered
 * batches. One thread at a time publishes; results come on others.
 */
public final class BatchStream {
    private final Map<Long, CompletableFuture<PublishStreamResponse>> unanswered = new ConcurrentHashMap<>();
    private final GatewayStream<PublishStreamRequest, PublishStreamResponse> stream;
    private long correlation;

    public BatchStream(GatewayOperations operations, RequestContext context) {
        stream = operations.open(context, LogServiceGrpc.getPublishStreamMethod(), Runnable::run, new Results());
    }

    /** Completes with the result, which has the error of a refused batch. Fails if the whole stream has been refused. */
    public CompletableFuture<PublishStreamResponse> publish(PublishStreamRequest.Builder batch) {
        CompletableFuture<PublishStreamResponse> answer = new CompletableFuture<>();
        unanswered.put(++correlation, answer);
        if (stream.hasEnded()) {
            answer.cancel(false);
        } else {
            stream.sendAtOnce(batch.setCorrelationId(correlation).build());
        }
        return answer;
    }

    /** Whether a batch was refused because its topic does not accept the timestamp of a record. */
    public static boolean refusesTimestamp(ItemError error) {
        return error.containsMetadata(TimestampRules.REFUSED);
    }

    /** Ends the stream when all batches have their result. Until then they count for the memory of requests. */
    public void close() {
        CompletableFuture.allOf(unanswered.values().toArray(CompletableFuture[]::new))
                .whenComplete((ok, failure) -> stream.cancel());
    }

    private final class Results implements GatewayStream.Receiver<PublishStreamResponse> {
        @Override
        public void receive(PublishStreamResponse response) {
            CompletableFuture<PublishStreamResponse> answer = unanswered.remove(response.getCorrelationId());
            if (answer != null) {
                answer.complete(response);
            }
        }

        @Override
        public void ended(@Nullable Refusal failure) {
            RuntimeException cause = failure == null ? new CancellationException("the stream has ended") : failure;
            unanswered.values().forEach(answer -> answer.completeExceptionally(cause));
        }
    }
}
