package io.holdfast.node.log;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Stores the batches of one stream, and checks the permission for each. One thread at a time; results complete on any thread. */
final class StreamedBatches {
    private final RequestContext context;
    private final NodeContext node;
    private final TransactionalBatches publisher;
    private final ProducerAccess producers;

    StreamedBatches(RequestContext context, NodeContext node, TransactionalBatches publisher) {
        this.context = context;
        this.node = node;
        this.publisher = publisher;
        this.producers = new ProducerAccess(node.access());
    }

    /** Completes when the batch is stored or refused; never exceptionally. */
    CompletableFuture<PublishStreamResponse> publish(PublishStreamRequest request) {
        CompletableFuture<BatchStored> result;
        try {
            result = store(request);
        } catch (Refusal e) {
            result = CompletableFuture.failedFuture(e);
        }
        PublishStreamResponse.Builder answer =
                PublishStreamResponse.newBuilder().setCorrelationId(request.getCorrelationId());
        return result.handle((stored, failure) ->
                (failure == null ? answer.setStored(stored) : answer.setError(Errors.item(failure))).build());
    }

    private CompletableFuture<BatchStored> store(PublishStreamRequest request) {
        TopicPartition partition = request.getPartition();
        node.access().check(context, "Publish", Need.topic(Action.ACTION_PUBLISH, partition.getTopic()));
        GroupId group = node.state().group(partition);
        if (request.hasKeysVersion()) {
            TopicKeys.checkChosenByRange(node.state().topic(partition.getTopic(), group.topicId()));
        }
        ByteBuffer batch = request.getBatch().asReadOnlyByteBuffer();
        Sequence sequence = request.hasSequence() ? request.getSequence() : null;
        Terms terms = Terms.NONE
                .withUser(producers.check(context, sequence))
                .withAdmitted(context.isCounted())
                .withSmallWindow(context.hasSmallWindow())
                .withExpectedOffset(request.hasExpectedOffset() ? request.getExpectedOffset() : null)
                .withKeysVersion(request.hasKeysVersion() ? request.getKeysVersion() : null);
        return publisher
                .take(
                        context,
                        request.hasTransaction() ? request.getTransaction() : null,
                        group,
                        batch,
                        sequence,
                        terms,
                        request.getScheduled())
                .thenApply(taken -> stored(group, taken.checkedWhole()));
    }

    private BatchStored stored(GroupId group, BatchPublisher.Taken taken) {
        AppendResult last = taken.last();
        BatchStored.Builder stored = BatchStored.newBuilder()
                .setHeader(node.headers()
                        .header()
                        .setSessionToken(Headers.token(ByteString.EMPTY, group, last.highWatermark())))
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
