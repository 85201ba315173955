package io.holdfast.node.log;

import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishBatchesResponse;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import java.util.List;
import java.util.function.Function;

/**
 * How the messages of a stream carry batches and their results.
 *
 * @param countMax most batches in a request, and most results in a response
 */
record PublishMessages<Q, R>(
        Function<Q, List<PublishStreamRequest>> batches,
        Function<List<PublishStreamResponse>, R> response,
        int countMax) {
    /** The call PublishStream. */
    static final PublishMessages<PublishStreamRequest, PublishStreamResponse> SINGLE =
            new PublishMessages<>(List::of, results -> results.get(0), 1);

    /** The call PublishBatches. */
    static final PublishMessages<PublishBatchesRequest, PublishBatchesResponse> SEVERAL = new PublishMessages<>(
            PublishBatchesRequest::getBatchesList,
            results ->
                    PublishBatchesResponse.newBuilder().addAllResults(results).build(),
            256);
}
