package io.holdfast.node.log.producer;

import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.NodeBatch;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TransactionRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the records of one transaction of this node, in batches and each once. Its owner checks the
 * permissions. The owner also bounds their size. One thread at a time.
 */
public final class TransactionSender {
    private final TransactionRef transaction;
    private final TopicWriter.Resources shared;
    private final TopicWriter.Resources resources;
    private final Map<Long, TopicWriter> writers = new HashMap<>();
    /** How many records each partition has stored. It has one batch in flight, so this is the sequence of the next. */
    private final Map<Partition, Integer> stored = new ConcurrentHashMap<>();

    private record Partition(long topicId, int number) {}

    public TransactionSender(NodeProducer producer, TransactionRef transaction) {
        this.transaction = transaction;
        shared = producer.resources;
        resources = shared.with(this::send);
    }

    /**
     * The future never fails.
     *
     * @param scheduled the same record with its due time; null if it has none
     */
    public CompletableFuture<PublishResult> store(
            TopicRow topic, @Nullable Subject subject, LogRecord record, @Nullable Record scheduled) {
        CompletableFuture<PublishResult> result = new CompletableFuture<>();
        writers.computeIfAbsent(topic.getTopicId(), id -> new TopicWriter(topic, resources))
                .add(new PendingRecord(
                        subject, record, scheduled, MessageId.NONE, result::complete, false, null, null));
        return result;
    }

    private CompletableFuture<List<PublishResult>> send(NodeBatch batch) {
        PublishRequest header = batch.header();
        Partition partition = new Partition(header.getTopicId(), header.getPartition());
        NodeBatch numbered = batch.withHeader(header.toBuilder()
                .setTransaction(transaction)
                .setSequence(Sequence.newBuilder()
                        .setProducerId(transaction.getProducerId())
                        .setEpoch(transaction.getEpoch())
                        .setFirstSequence(stored.getOrDefault(partition, 0))));
        return shared.sender().send(numbered).thenApply(results -> {
            long count = results.stream().filter(result -> !result.hasError()).count();
            stored.merge(partition, (int) count, Integer::sum);
            return results;
        });
    }
}
