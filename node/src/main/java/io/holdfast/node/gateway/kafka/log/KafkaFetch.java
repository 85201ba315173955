package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.kafka.log.ReadAhead.Place;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.log.LeaderEpochs;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads records of partitions that this node leads. A fetch that finds nothing waits without a thread until one of its partitions
 * has something. Any thread.
 */
public final class KafkaFetch {
    private static final short TOPICS_HAVE_IDS = 13;
    /** kafka-python 2.0 asks in an older version, and fails if a partition's only batch has no records. */
    private static final short TAKES_EMPTY_BATCH = 5;
    /** Stands for the name if there is no topic with an id. No topic is called that. */
    private static final String UNKNOWN_TOPIC = "";

    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    private static final int WAIT_MS_MAX = 30_000;
    /** Memory for records that were read ahead, for all consumers. */
    private static final int AHEAD_BYTES_MAX = 32 << 20;
    /** Smaller reads are too fast to gain from reading ahead. */
    private static final int LARGE_READ_BYTES = 256 << 10;

    private final NodeContext node;
    private final GatewayOperations operations;
    private final KafkaTopicIds ids;
    private final ReadAhead ahead;

    public KafkaFetch(NodeContext node, GatewayOperations operations) {
        this.node = node;
        this.operations = operations;
        this.ids = new KafkaTopicIds(node.state());
        Limits limits = node.config().limits();
        int readsMax = AHEAD_BYTES_MAX / Math.max(limits.readBytesMax(), limits.batchBytesMax());
        this.ahead = new ReadAhead(readsMax, node.executor(), node.timer());
    }

    public CompletableFuture<FetchResponseData> fetch(RequestContext context, FetchRequestData request, short version) {
        if (version >= TOPICS_HAVE_IDS) {
            for (FetchTopic topic : request.topics()) {
                TopicRow known = ids.find(topic.topicId());
                topic.setTopic(known == null ? UNKNOWN_TOPIC : known.getName());
            }
        }
        boolean takesEmpty = version >= TAKES_EMPTY_BATCH;
        return read(context, request, takesEmpty).thenCompose(first -> {
            boolean hasSomething = first.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(one -> one.errorCode() != KafkaErrors.NONE || size(one) > 0);
            return hasSomething
                            || request.maxWaitMs() <= 0
                            || request.minBytes() <= 0
                            || request.topics().isEmpty()
                    ? CompletableFuture.completedFuture(first)
                    : untilReadable(request).thenCompose(ok -> read(context, request, takesEmpty));
        });
    }

    private static int size(PartitionData partition) {
        return partition.records() == null ? 0 : partition.records().sizeInBytes();
    }

    private CompletableFuture<Void> untilReadable(FetchRequestData request) {
        CompletableFuture<Void> readable = new CompletableFuture<>();
        List<Runnable> stopWaiting = new ArrayList<>();
        Runnable wake = () -> node.executor().execute(() -> readable.complete(null));
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition one : topic.partitions()) {
                try {
                    PartitionReplica replica = node.state().replica(node.state().group(topic.topic(), one.partition()));
                    if (replica != null) {
                        stopWaiting.add(replica.whenReadable(one.fetchOffset(), wake));
                    }
                } catch (Refusal e) { // deleted meanwhile; the next read says it
                    readable.complete(null);
                }
            }
        }
        ScheduledFuture<?> timeout =
                node.timer().schedule(wake, Math.min(request.maxWaitMs(), WAIT_MS_MAX), TimeUnit.MILLISECONDS);
        return readable.whenComplete((ok, failure) -> {
            timeout.cancel(false);
            stopWaiting.forEach(Runnable::run);
        });
    }

    private CompletableFuture<FetchResponseData> read(
            RequestContext context, FetchRequestData request, boolean takesEmpty) {
        AtomicInteger left = new AtomicInteger(Math.min(request.maxBytes(), RESPONSE_BYTES_MAX));
        FetchResponseData response = new FetchResponseData();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (FetchTopic topic : request.topics()) {
            FetchableTopicResponse answers =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            response.responses().add(answers);
            for (FetchPartition one : topic.partitions()) {
                // One after the other: what is left for the next depends on the ones before.
                done = done.thenCompose(ok -> read(context, topic.topic(), one, left, takesEmpty))
                        .thenApply(answers.partitions()::add);
            }
        }
        return done.thenApply(ok -> response);
    }

    private CompletableFuture<PartitionData> read(
            RequestContext context, String topic, FetchPartition asked, AtomicInteger left, boolean takesEmpty) {
        PartitionData answer = new PartitionData()
                .setPartitionIndex(asked.partition())
                .setHighWatermark(-1)
                .setRecords(MemoryRecords.EMPTY);
        if (topic.equals(UNKNOWN_TOPIC)) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_TOPIC_ID));
        }
        try {
            node.access().check(context, "Read", Need.topic(Action.ACTION_CONSUME, topic));
            TopicPartition partition = TopicPartition.newBuilder()
                    .setTopic(topic)
                    .setPartition(asked.partition())
                    .build();
            PartitionReplica replica = LedReplicas.find(node.state(), partition);
            int epoch = LeaderEpochs.of(node.state().image().topic(topic));
            if (KafkaEpochs.isAhead(asked.currentLeaderEpoch(), epoch)) {
                return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH));
            }
            long offset = asked.fetchOffset();
            if (left.get() <= 0 || offset == replica.highWatermark()) {
                return CompletableFuture.completedFuture(withOffsets(answer, replica));
            }
            int bytesMax = Math.max(1, Math.min(left.get(), asked.partitionMaxBytes()));
            return read(context, partition, replica, offset, bytesMax)
                    .thenApply(found -> {
                        left.addAndGet(-found.getBatches().size());
                        if (found.getBatches().isEmpty() && !takesEmpty) {
                            asked.setFetchOffset(found.getNextOffset()); // the fetch waits for a record from there on
                            return withOffsets(answer, replica);
                        }
                        return withOffsets(answer, replica)
                                .setRecords(AppendTimes.flagged(
                                        node.state().topic(topic).getConfig(), records(offset, found)));
                    })
                    .exceptionally(failure -> answer.setErrorCode(KafkaErrors.ofRead(failure)));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.ofRead(e)));
        }
    }

    private static MemoryRecords records(long offset, ReadResponse found) {
        return found.getBatches().isEmpty() && found.getNextOffset() > offset
                ? nothing(offset, found.getNextOffset())
                : MemoryRecords.readableRecords(found.getBatches().asReadOnlyByteBuffer());
    }

    private static PartitionData withOffsets(PartitionData answer, PartitionReplica replica) {
        long end = replica.highWatermark();
        return answer.setHighWatermark(end)
                .setLastStableOffset(end)
                .setLogStartOffset(replica.log().startOffset());
    }

    /** Reads records, and reads ahead if the consumer is far behind. */
    private CompletableFuture<ReadResponse> read(
            RequestContext context, TopicPartition partition, PartitionReplica replica, long offset, int bytesMax) {
        LongFunction<CompletableFuture<ReadResponse>> from = start -> operations.call(
                context,
                LogServiceGrpc.getReadMethod(),
                ReadRequest.newBuilder()
                        .setPartition(partition)
                        .setStart(Start.newBuilder().setOffset(start))
                        .setConsistency(consistency(start <= replica.highWatermark()))
                        .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                        .setBytesMax(bytesMax)
                        .build());
        if (offset < replica.log().startOffset()) { // deleted, even if it was read ahead
            return from.apply(offset);
        }
        GroupId group = replica.group().group();
        return ahead.takeOr(new Place(group, offset), bytesMax, () -> from.apply(offset))
                .thenApply(found -> {
                    long next = found.getNextOffset();
                    if (found.getBatches().size() >= LARGE_READ_BYTES && next < found.getHighWatermark()) {
                        ahead.start(new Place(group, next), bytesMax, () -> from.apply(next));
                    }
                    return found;
                });
    }

    /** A former leader may not know what its successor has stored. It must not say that an offset beyond its end does not exist. */
    private static ReadConsistency consistency(boolean isKnown) {
        return isKnown
                ? ReadConsistency.newBuilder().setAny(true).build()
                : ReadConsistency.newBuilder().setLeader(true).build();
    }

    /** A batch without records. It takes a consumer past records that compaction has removed. */
    private static MemoryRecords nothing(long from, long to) {
        ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                from,
                Math.min(to - 1, from + Integer.MAX_VALUE),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                0,
                false,
                false);
        batch.flip();
        return MemoryRecords.readableRecords(batch);
    }
}
