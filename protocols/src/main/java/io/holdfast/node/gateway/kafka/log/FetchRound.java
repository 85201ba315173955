package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.wire.FetchedRecords;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.kafka.ResponseMemory;
import io.holdfast.protocols.kafka.ServedPartition;
import io.holdfast.protocols.kafka.ServedTopic;
import io.holdfast.protocols.kafka.StoredBatches;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * One pass over the partitions of a Kafka fetch. It owns the memory of the records until {@link #response} passes it on, or {@link #discard}
 * frees it. One thread at a time.
 */
final class FetchRound {
    private static final int RESPONSE_BYTES_MAX = 8 << 20;

    /** Their downloads fill a response. More would leave the memory before the client asks for them. */
    private static final int OFFLOADED_PARTS_MAX = 16;

    private final FetchRequestData request;
    private final boolean uncommitted;
    private final LogEnd end;
    private final FetchedRecords response;
    private final List<Part> parts = new ArrayList<>();
    /** The parts that are left out, because their records are not back from the tier. */
    private final Map<Part, Refusal> cold = new IdentityHashMap<>();

    private int offloadedParts;
    private int bytesLeft;
    private boolean hasSomething;

    /** A partition that the client may read here. */
    private record Part(ServedPartition partition, FetchPartition asked, PartitionData answer) {}

    FetchRound(FetchRequestData request, LogEnd end, ResponseMemory memory) {
        this.request = request;
        this.uncommitted = KafkaFetch.isUncommitted(request.isolationLevel());
        this.end = end;
        this.response = new FetchedRecords(memory);
        this.bytesLeft = Math.min(request.maxBytes(), RESPONSE_BYTES_MAX);
    }

    /** How many bytes of records a fetch asks for. */
    static long bytesMax(FetchRequestData request) {
        long bytes = 0;
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                bytes += Math.max(1, partition.partitionMaxBytes());
            }
        }
        return Math.min(bytes, Math.min(request.maxBytes(), RESPONSE_BYTES_MAX));
    }

    /** @param topics finds a topic, or refuses it; returns null for an unknown id */
    CompletableFuture<Void> read(Function<FetchTopic, @Nullable ServedTopic> topics) {
        for (FetchTopic asked : request.topics()) {
            add(asked, topics);
        }
        return readFrom(0);
    }

    private void add(FetchTopic asked, Function<FetchTopic, @Nullable ServedTopic> topics) {
        ServedTopic topic = null;
        short error = KafkaErrors.UNKNOWN_TOPIC_ID;
        try {
            topic = topics.apply(asked);
        } catch (RuntimeException e) {
            error = KafkaErrors.ofRead(e);
        }
        List<PartitionData> answers = new ArrayList<>(asked.partitions().size());
        for (FetchPartition one : asked.partitions()) {
            PartitionData answer = new PartitionData()
                    .setPartitionIndex(one.partition())
                    .setHighWatermark(-1)
                    .setRecords(MemoryRecords.EMPTY);
            answers.add(answer);
            if (topic == null) {
                refuse(answer, error);
            } else {
                add(topic, one, answer);
            }
        }
        response.responses()
                .add(new FetchableTopicResponse()
                        .setTopic(asked.topic())
                        .setTopicId(asked.topicId())
                        .setPartitions(answers));
    }

    private void add(ServedTopic topic, FetchPartition asked, PartitionData answer) {
        try {
            ServedPartition partition = topic.partition(asked.partition());
            if (KafkaEpochs.isAhead(
                    asked.currentLeaderEpoch(), partition.topic().leaderEpoch())) {
                refuse(answer, KafkaErrors.UNKNOWN_LEADER_EPOCH);
            } else if (partition.preferredNode(asked.fetchOffset()) != 0) {
                addOffsets(partition, answer.setPreferredReadReplica(partition.preferredNode(asked.fetchOffset())));
                hasSomething = true;
            } else {
                parts.add(new Part(partition, asked, answer));
            }
        } catch (RuntimeException e) {
            refuse(answer, KafkaErrors.ofRead(e));
        }
    }

    private void refuse(PartitionData answer, short error) {
        answer.setErrorCode(error).setRecords(MemoryRecords.EMPTY);
        hasSomething = true;
    }

    /** One after the other: what is left for the next depends on the ones before. */
    private CompletableFuture<Void> readFrom(int first) {
        for (int i = first;
                i < parts.size() && bytesLeft > 0 && response.memory().hasGrant();
                i++) {
            Part part = parts.get(i);
            if (part.asked.fetchOffset() != part.partition.end(uncommitted) && admit(part)) {
                CompletableFuture<Void> read = read(part);
                if (!read.isDone()) {
                    int next = i + 1;
                    return read.thenCompose(ok -> readFrom(next));
                }
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private boolean admit(Part part) {
        if (!part.partition.isOffloaded(part.asked.fetchOffset())) {
            return true;
        }
        if (offloadedParts == OFFLOADED_PARTS_MAX) {
            return false;
        }
        offloadedParts++;
        return true;
    }

    /** Never fails. */
    private CompletableFuture<Void> read(Part part) {
        long room = Math.min(bytesLeft, response.memory().bytesLeft());
        int bytesMax = (int) Math.max(1, Math.min(room, part.asked.partitionMaxBytes()));
        return part.partition
                .read(part.asked.fetchOffset(), bytesMax, uncommitted, response.memory())
                .thenAccept(found -> answer(part, found))
                .exceptionally(failure -> {
                    failed(part, Errors.refusal(failure));
                    return null;
                });
    }

    private void failed(Part part, Refusal refusal) {
        if (!refusal.isOfTier()) {
            refuse(part.answer, KafkaErrors.ofRead(refusal));
            return;
        }
        cold.put(part, refusal);
        if (!refusal.isDownloading()) {
            offloadedParts--;
        }
    }

    private void answer(Part part, StoredBatches found) {
        bytesLeft -= found.bytes().remaining();
        boolean advances = found.nextOffset() > part.asked.fetchOffset();
        if (found.bytes().hasRemaining()) {
            AppendTimes.flag(part.partition.topic().config(), found.bytes());
            part.answer.setRecords(MemoryRecords.readableRecords(found.bytes()));
            hasSomething = true;
        } else if (advances && end == LogEnd.BEHIND_GAP) {
            part.answer.setRecords(LogEnd.markerBefore(found.nextOffset()));
            hasSomething = true;
        } else if (advances) {
            part.asked.setFetchOffset(found.nextOffset()); // the fetch waits for a record from there on
        }
    }

    /** Whether a partition has records, an error or another node for the client. */
    boolean hasSomething() {
        return hasSomething;
    }

    /** Completes after the downloads that have {@link Refusal#precedence} over the other partitions. Null if there is none. */
    @Nullable
    CompletableFuture<Void> downloadsWithPrecedence() {
        CompletableFuture<?>[] downloads = cold.values().stream()
                .filter(refusal -> !refusal.precedence().isZero())
                .map(Refusal::download)
                .toArray(CompletableFuture[]::new);
        return downloads.length == 0 ? null : CompletableFuture.allOf(downloads);
    }

    /**
     * Runs a task for each partition that gets a record for this fetch. The task must not block.
     *
     * @return ends the wait
     */
    Runnable whenReadable(Runnable wake) {
        List<Runnable> waits = new ArrayList<>(parts.size());
        for (Part part : parts) {
            if (!cold.containsKey(part)
                    && !(offloadedParts == OFFLOADED_PARTS_MAX
                            && part.partition.isOffloaded(part.asked.fetchOffset()))) {
                waits.add(part.partition.whenReadable(part.asked.fetchOffset(), uncommitted, wake));
            }
        }
        cold.values().stream()
                .map(Refusal::download)
                .filter(Objects::nonNull)
                .forEach(download -> download.thenRun(wake));
        return () -> waits.forEach(Runnable::run);
    }

    /** Adds the ends of the logs. The list of aborted transactions stays empty, because their records are removed. */
    FetchedRecords response() {
        if (!hasSomething) { // clients pause after an error, and that would delay the records of other partitions
            cold.forEach((part, refusal) -> {
                if (!refusal.isDownloading()) {
                    refuse(part.answer, KafkaErrors.ofRead(refusal));
                }
            });
        }
        for (Part part : parts) {
            if (part.answer.errorCode() == KafkaErrors.NONE) {
                try {
                    addOffsets(part.partition, part.answer);
                } catch (RuntimeException e) {
                    refuse(part.answer, KafkaErrors.ofRead(e));
                }
            }
        }
        return response;
    }

    private void addOffsets(ServedPartition partition, PartitionData answer) {
        // The stable offset is read first, so that it is never above the high watermark.
        answer.setLastStableOffset(end.shown(partition.stableOffset(), partition::recordsEnd))
                .setHighWatermark(end.shown(partition.highWatermark(), partition::recordsEnd))
                .setLogStartOffset(partition.startOffset());
    }

    void discard() {
        response.memory().close();
    }
}
