package io.holdfast.node.thinclient;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ProducerToken;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.NodeBatch;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.log.RecordPublisher;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The records of one Produce request for one partition. The batches depend only on the request and its token, not on what a node knows now.
 * Nodes of different versions must make the same ones, or a retry would store records twice.
 */
final class ProduceBatch {
    private final PublishRequest header;
    private final ProduceRequest request;
    private final List<Integer> places = new ArrayList<>();
    private final List<LogRecord> records = new ArrayList<>();
    private long bytesLeft;
    private boolean hasScheduled;

    private ProduceBatch(TopicRow topic, int partition, ProducerToken token, ProduceRequest request) {
        PublishRequest.Builder names = PublishRequest.newBuilder()
                .setTopic(topic.getName())
                .setTopicId(topic.getTopicId())
                .setPartition(partition)
                .setSequence(Sequence.newBuilder()
                        .setProducerId(token.getProducerId())
                        .setEpoch(ProducerTokens.epoch(token, request.getSequence())));
        if (TopicKeys.hasRanges(topic)) {
            names.setKeysVersion(token.getKeysVersions(partition));
        }
        this.header = names.build();
        this.request = request;
        this.bytesLeft = (long) token.getBatchBytesMax() - RecordBatch.HEADER_BYTES;
    }

    /**
     * At most one batch for each partition. The records that do not fit are left for the next request.
     *
     * @param records those of the request, converted
     */
    static List<ProduceBatch> divide(
            TopicRow topic, ProducerToken token, ProduceRequest request, List<LogRecord> records) {
        TopicKeys keys = TopicKeys.earlier(topic, token.getKeysVersionsCount(), Set.copyOf(token.getSplittingList()));
        int keyless = keys.partition(Longs.toByteArray(token.getProducerId() + request.getSequence()));
        Map<Integer, ProduceBatch> batches = new TreeMap<>();
        for (int i = 0; i < records.size(); i++) {
            byte[] own = records.get(i).key();
            byte[] key = own != null ? own : RecordPublisher.placingKey(request.getRecords(i));
            batches.computeIfAbsent(
                            key == null ? keyless : keys.partition(key),
                            p -> new ProduceBatch(topic, p, token, request))
                    .offer(i, records.get(i));
        }
        return List.copyOf(batches.values());
    }

    private void offer(int place, LogRecord record) {
        bytesLeft -= RecordBatchBuilder.sizeInBytesMax(record);
        if (bytesLeft >= 0 || records.isEmpty()) {
            places.add(place);
            records.add(record);
            hasScheduled |= RecordConversion.isScheduled(request.getRecords(place));
        }
    }

    GroupId group() {
        return GroupId.ofPartition(header.getTopicId(), header.getPartition());
    }

    /** Where its records are in the request. */
    List<Integer> places() {
        return places;
    }

    /** Completes with a result for each record, and never fails. */
    CompletableFuture<List<PublishResult>> send(RequestContext context, RecordPublisher publisher) {
        return FutureFailures.caught(() -> hasScheduled
                        ? publisher
                                .publish(
                                        context,
                                        header.toBuilder()
                                                .addAllRecords(Lists.transform(places, request::getRecords))
                                                .build())
                                .thenApply(PublishResponse::getResultsList)
                        : publisher.publishOwn(context, new NodeBatch(header, records, List.of(), List.of(), List::of)))
                .exceptionally(failure -> Collections.nCopies(
                        records.size(),
                        PublishResult.newBuilder()
                                .setError(Errors.item(failure))
                                .build()));
    }
}
