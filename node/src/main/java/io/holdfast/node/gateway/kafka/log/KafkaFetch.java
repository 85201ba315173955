package io.holdfast.node.gateway.kafka.log;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.LedPartition;
import io.holdfast.node.gateway.Place;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ReadResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    private static final int WAIT_MS_MAX = 30_000;

    private final GatewayContext gateway;
    private final KafkaTopicIds ids;

    /** A partition that was read, and the offset for which a fetch waits there. */
    private record Awaited(LedPartition partition, long offset) {}

    /** One pass over the partitions of a request. */
    private record Round(RequestContext context, short version, AtomicInteger bytesLeft, List<Awaited> awaited) {
        Round(RequestContext context, FetchRequestData request, short version) {
            this(
                    context,
                    version,
                    new AtomicInteger(Math.min(request.maxBytes(), RESPONSE_BYTES_MAX)),
                    new ArrayList<>());
        }
    }

    public KafkaFetch(GatewayContext gateway) {
        this.gateway = gateway;
        this.ids = new KafkaTopicIds(gateway.catalog());
    }

    public CompletableFuture<FetchResponseData> fetch(RequestContext context, FetchRequestData request, short version) {
        Round round = new Round(context, request, version);
        return read(round, request).thenCompose(first -> {
            boolean hasSomething = first.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(one -> one.errorCode() != KafkaErrors.NONE || size(one) > 0);
            return hasSomething
                            || request.maxWaitMs() <= 0
                            || request.minBytes() <= 0
                            || request.topics().isEmpty()
                    ? CompletableFuture.completedFuture(first)
                    : untilReadable(round.awaited, request.maxWaitMs())
                            .thenCompose(ok -> read(new Round(context, request, version), request));
        });
    }

    private static int size(PartitionData partition) {
        return partition.records() == null ? 0 : partition.records().sizeInBytes();
    }

    private CompletableFuture<Void> untilReadable(List<Awaited> awaited, int waitMs) {
        CompletableFuture<Void> readable = new CompletableFuture<>();
        Runnable wake = () -> gateway.executor().execute(() -> readable.complete(null));
        List<Runnable> stopWaiting = awaited.stream()
                .map(one -> one.partition.whenReadable(one.offset, wake))
                .toList();
        ScheduledFuture<?> timeout =
                gateway.timer().schedule(wake, Math.min(waitMs, WAIT_MS_MAX), TimeUnit.MILLISECONDS);
        return readable.whenComplete((ok, failure) -> {
            timeout.cancel(false);
            stopWaiting.forEach(Runnable::run);
        });
    }

    private CompletableFuture<FetchResponseData> read(Round round, FetchRequestData request) {
        FetchResponseData response = new FetchResponseData();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (FetchTopic topic : request.topics()) {
            FetchableTopicResponse answers =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            response.responses().add(answers);
            for (FetchPartition one : topic.partitions()) {
                // One after the other: what is left for the next depends on the ones before.
                done = done.thenCompose(ok -> read(round, topic, one)).thenApply(answers.partitions()::add);
            }
        }
        return done.thenApply(ok -> response);
    }

    private CompletableFuture<PartitionData> read(Round round, FetchTopic topic, FetchPartition asked) {
        PartitionData answer = new PartitionData()
                .setPartitionIndex(asked.partition())
                .setHighWatermark(-1)
                .setRecords(MemoryRecords.EMPTY);
        try {
            LedPartition partition = round.version >= TOPICS_HAVE_IDS
                    ? gateway.partitions()
                            .toRead(round.context, new Place(ids.topicId(topic.topicId()), asked.partition()))
                    : gateway.partitions().toRead(round.context, topic.topic(), asked.partition());
            if (partition == null) {
                return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_TOPIC_ID));
            }
            if (KafkaEpochs.isAhead(
                    asked.currentLeaderEpoch(), partition.topic().leaderEpoch())) {
                return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.UNKNOWN_LEADER_EPOCH));
            }
            long offset = asked.fetchOffset();
            if (round.bytesLeft.get() <= 0 || offset == partition.stableOffset()) {
                round.awaited.add(new Awaited(partition, offset));
                return CompletableFuture.completedFuture(withOffsets(answer, partition));
            }
            int bytesMax = Math.max(1, Math.min(round.bytesLeft.get(), asked.partitionMaxBytes()));
            return partition
                    .read(offset, bytesMax)
                    .thenApply(found -> {
                        round.bytesLeft.addAndGet(-found.getBatches().size());
                        if (found.getBatches().isEmpty() && round.version < TAKES_EMPTY_BATCH) {
                            asked.setFetchOffset(found.getNextOffset()); // the fetch waits for a record from there on
                        } else {
                            answer.setRecords(
                                    AppendTimes.flagged(partition.topic().config(), records(offset, found)));
                        }
                        round.awaited.add(new Awaited(partition, asked.fetchOffset()));
                        return withOffsets(answer, partition);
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

    private static PartitionData withOffsets(PartitionData answer, LedPartition partition) {
        // The stable offset is read first, so that it is never above the high watermark.
        return answer.setLastStableOffset(partition.stableOffset())
                .setHighWatermark(partition.highWatermark())
                .setLogStartOffset(partition.startOffset());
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
