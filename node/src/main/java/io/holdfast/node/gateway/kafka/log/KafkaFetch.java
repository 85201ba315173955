package io.holdfast.node.gateway.kafka.log;

import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.LedPartition;
import io.holdfast.node.gateway.Place;
import io.holdfast.node.gateway.kafka.wire.ClientSoftware;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.gateway.kafka.wire.KafkaTopicIds;
import io.holdfast.node.request.RequestContext;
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
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Reads records of partitions that this node leads. A fetch that finds nothing waits without a thread until one of its partitions
 * has something. Any thread.
 */
public final class KafkaFetch {
    private static final short TOPICS_HAVE_IDS = 13;
    private static final byte READ_UNCOMMITTED = 0;

    private static final int RESPONSE_BYTES_MAX = 8 << 20;
    private static final int WAIT_MS_MAX = 30_000;

    private final GatewayContext gateway;
    private final KafkaTopicIds ids;

    /** A partition that was read, and the offset for which a fetch waits there. */
    private record Awaited(LedPartition partition, long offset) {}

    /** One pass over the partitions of a request. */
    private record Round(
            RequestContext context,
            short version,
            boolean uncommitted,
            LogEnd end,
            AtomicInteger bytesLeft,
            List<Awaited> awaited) {
        Round(RequestContext context, FetchRequestData request, short version, LogEnd end) {
            this(
                    context,
                    version,
                    isUncommitted(request.isolationLevel()),
                    end,
                    new AtomicInteger(Math.min(request.maxBytes(), RESPONSE_BYTES_MAX)),
                    new ArrayList<>());
        }
    }

    public KafkaFetch(GatewayContext gateway) {
        this.gateway = gateway;
        this.ids = new KafkaTopicIds(gateway.catalog());
    }

    static boolean isUncommitted(byte isolationLevel) {
        return isolationLevel == READ_UNCOMMITTED;
    }

    public CompletableFuture<FetchResponseData> fetch(
            RequestContext context, FetchRequestData request, short version, ClientSoftware client) {
        Round round = new Round(context, request, version, LogEnd.of(client));
        return read(round, request).thenCompose(first -> {
            boolean hasSomething = first.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(one -> one.errorCode() != KafkaErrors.NONE || size(one) > 0);
            return hasSomething
                            || request.maxWaitMs() <= 0
                            || request.minBytes() <= 0
                            || request.topics().isEmpty()
                    ? CompletableFuture.completedFuture(first)
                    : untilReadable(round, request.maxWaitMs())
                            .thenCompose(ok -> read(new Round(context, request, version, round.end), request));
        });
    }

    private static int size(PartitionData partition) {
        return partition.records() == null ? 0 : partition.records().sizeInBytes();
    }

    private CompletableFuture<Void> untilReadable(Round round, int waitMs) {
        CompletableFuture<Void> readable = new CompletableFuture<>();
        Runnable wake = () -> gateway.executor().execute(() -> readable.complete(null));
        List<Runnable> stopWaiting = round.awaited.stream()
                .map(one -> one.partition.whenReadable(one.offset, round.uncommitted, wake))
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
            if (round.bytesLeft.get() <= 0 || offset == partition.end(round.uncommitted)) {
                round.awaited.add(new Awaited(partition, offset));
                return CompletableFuture.completedFuture(withOffsets(answer, partition, round.end));
            }
            int bytesMax = Math.max(1, Math.min(round.bytesLeft.get(), asked.partitionMaxBytes()));
            return partition
                    .read(offset, bytesMax, round.uncommitted)
                    .thenApply(found -> {
                        round.bytesLeft.addAndGet(-found.getBatches().size());
                        long next = found.getNextOffset();
                        if (!found.getBatches().isEmpty()) {
                            answer.setRecords(AppendTimes.flagged(
                                    partition.topic().config(),
                                    MemoryRecords.readableRecords(
                                            found.getBatches().asReadOnlyByteBuffer())));
                        } else if (next > offset && round.end == LogEnd.BEHIND_GAP) {
                            answer.setRecords(LogEnd.markerBefore(next));
                        } else if (next > offset) {
                            asked.setFetchOffset(next); // the fetch waits for a record from there on
                        }
                        round.awaited.add(new Awaited(partition, asked.fetchOffset()));
                        return withOffsets(answer, partition, round.end);
                    })
                    .exceptionally(failure -> answer.setErrorCode(KafkaErrors.ofRead(failure)));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(answer.setErrorCode(KafkaErrors.ofRead(e)));
        }
    }

    /** The list of aborted transactions stays empty, because their records are removed. */
    private static PartitionData withOffsets(PartitionData answer, LedPartition partition, LogEnd end) {
        // The stable offset is read first, so that it is never above the high watermark.
        return answer.setLastStableOffset(end.shown(partition.stableOffset(), partition::recordsEnd))
                .setHighWatermark(end.shown(partition.highWatermark(), partition::recordsEnd))
                .setLogStartOffset(partition.startOffset());
    }
}
