package io.holdfast.node.security;

import com.google.protobuf.ByteString;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.request.Operation;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.ConsumeResponse;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.FollowResponse;
import io.holdfast.v1.PollResponse;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishToExchangeRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamResponse;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.SubscribeResponse;
import java.util.concurrent.CompletableFuture;

/** Counts the messages in a client's calls of the API for its connection. Any thread. */
final class MessageCounts {
    private MessageCounts() {}

    static <Q, R> Operation<Q, R> counting(Operation<Q, R> operation) {
        return (context, request) -> {
            ClientConnection client = context.client();
            CompletableFuture<R> response = operation.run(context, request);
            if (client.callsApi()) {
                client.countPublished(published(request));
                response.thenAccept(answer -> client.countDelivered(delivered(answer)));
            }
            return response;
        };
    }

    static int published(Object request) {
        if (request instanceof PublishStreamRequest one) {
            return inBatches(one.getBatch());
        }
        if (request instanceof PublishBatchesRequest many) {
            return many.getBatchesList().stream()
                    .mapToInt(MessageCounts::published)
                    .sum();
        }
        if (request instanceof PublishRequest records) {
            return records.getRecordsCount();
        }
        if (request instanceof ProduceRequest records) {
            return records.getProducer().isEmpty() ? 0 : records.getRecordsCount();
        }
        if (request instanceof PublishMessagesRequest messages) {
            return messages.getRecordsCount();
        }
        return request instanceof PublishToExchangeRequest || request instanceof RequestReplyRequest ? 1 : 0;
    }

    static int delivered(Object response) {
        if (response instanceof ReadResponse read) {
            return read.getRecordsCount() + inBatches(read.getBatches());
        }
        if (response instanceof ReadStreamResponse stream) {
            return delivered(stream.getResponse());
        }
        if (response instanceof FollowResponse followed) {
            return followed.getRecordsCount();
        }
        if (response instanceof ConsumeResponse consumed) {
            return consumed.getRecordsCount();
        }
        if (response instanceof FindRecordsResponse found) {
            return found.getRecordsCount();
        }
        if (response instanceof PollResponse poll) {
            return poll.getDeliveriesCount();
        }
        if (response instanceof ReceiveResponse stream) {
            return delivered(stream.getPoll());
        }
        return response instanceof SubscribeResponse subjects ? subjects.getMessagesCount() : 0;
    }

    private static int inBatches(ByteString batches) {
        return RecordBatch.recordsIn(batches.asReadOnlyByteBuffer());
    }
}
