package io.holdfast.node.log;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Translates the batches of one gRPC stream for the {@link BatchWriter}. One thread at a time; results complete on any thread. */
final class StreamedBatches {
    private static final int QUICK_BATCHES_MAX = 128;

    private final RequestContext context;
    private final ClusterState state;
    private final Headers headers;
    private final BatchWriter writer;

    StreamedBatches(RequestContext context, ClusterState state, Headers headers, BatchWriter writer) {
        this.context = context;
        this.state = state;
        this.headers = headers;
        this.writer = writer;
    }

    /** Whether to publish all of them would neither block nor take long. Any thread. */
    boolean areQuick(List<PublishStreamRequest> batches) {
        long bytes = 0;
        for (PublishStreamRequest one : batches) {
            bytes += one.getBatch().size();
            TopicPartition partition = one.getPartition();
            if (bytes > BatchWriter.QUICK_BYTES_MAX
                    || batches.size() > QUICK_BATCHES_MAX
                    || one.hasTransaction()
                    || one.getScheduled()
                    || one.getSequence().getProducerId() >= ProducerIdSpace.NAMED_FROM
                    || !writer.quickCheck(context, partition.getTopic())
                            .isQuick(partition.getPartition(), one.getBatch().asReadOnlyByteBuffer())) {
                return false;
            }
        }
        return true;
    }

    /** Completes when the batch is stored or refused; never exceptionally. */
    CompletableFuture<PublishStreamResponse> publish(PublishStreamRequest request) {
        CompletableFuture<BatchStored> result = FutureFailures.caught(() -> store(request));
        PublishStreamResponse.Builder answer =
                PublishStreamResponse.newBuilder().setCorrelationId(request.getCorrelationId());
        return result.handle((stored, failure) -> (failure == null
                        ? answer.setStored(stored)
                        : answer.setError(Errors.item(
                                MissingMajority.explain(state, request.getPartition(), Errors.refusal(failure)))))
                .build());
    }

    private CompletableFuture<BatchStored> store(PublishStreamRequest request) {
        TopicPartition partition = request.getPartition();
        BatchWriter.Permitted topic = writer.permitted(context, partition.getTopic(), partition.getTopicId());
        GroupId group = topic.group(partition.getPartition());
        Terms terms =
                request.hasExpectedOffset() ? Terms.NONE.withExpectedOffset(request.getExpectedOffset()) : Terms.NONE;
        return topic.take(
                        group,
                        request.getBatch().asReadOnlyByteBuffer(),
                        request.hasSequence() ? request.getSequence() : null,
                        request.hasTransaction() ? request.getTransaction() : null,
                        request.hasKeysVersion() ? terms.withKeysVersion(request.getKeysVersion()) : terms,
                        request.getScheduled())
                .thenApply(taken -> stored(group, taken.checkedWhole()));
    }

    private BatchStored stored(GroupId group, BatchPublisher.Taken taken) {
        AppendResult last = taken.last();
        BatchStored.Builder stored = BatchStored.newBuilder()
                .setHeader(
                        headers.header().setSessionToken(Headers.token(ByteString.EMPTY, group, last.highWatermark())))
                .setAppendTime(Headers.timestamp(last.appendTimeMs()));
        Long timestampMs = taken.timestampMs();
        if (timestampMs != null) {
            stored.setRecordTimestamp(Headers.timestamp(timestampMs));
        }
        List<PublishResult> singles = taken.singles();
        return singles != null
                ? stored.setRecordCount(singles.size()).addAllResults(singles).build()
                : stored.setFirstOffset(last.firstOffset())
                        .setRecordCount(last.recordCount())
                        .setDuplicate(last.duplicate())
                        .setOffsetUnknown(last.offsetUnknown())
                        .setAlreadyStored(last.alreadyStored())
                        .build();
    }
}
