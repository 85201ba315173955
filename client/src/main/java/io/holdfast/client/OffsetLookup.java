package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Turns positions into offsets. Blocks. Thread-safe. */
final class OffsetLookup {
    /** How long a node may take to learn of new partitions. */
    private static final Duration METADATA_DELAY = Duration.ofSeconds(3);

    private final UnaryCalls calls;

    OffsetLookup(UnaryCalls calls) {
        this.calls = calls;
    }

    /** One offset for each partition, in order. */
    List<Long> offsets(List<TopicPartition> partitions, Position at) {
        return offsets(partitions, at, false);
    }

    List<Long> offsets(List<TopicPartition> partitions, Position at, boolean uncommitted) {
        return lookUp(request(partitions, at).setUncommitted(uncommitted).build()).stream()
                .map(PartitionOffset::getOffset)
                .toList();
    }

    /** How many records before a position the logs have together. */
    long countBefore(List<TopicPartition> partitions, Position at) {
        return lookUp(request(partitions, at).setCountRecords(true).build()).stream()
                .mapToLong(PartitionOffset::getRecordsBefore)
                .sum();
    }

    OptionalLong last(TopicPartition partition) {
        PartitionOffset end = lookUp(request(List.of(partition), Position.latest())
                        .setFindLast(true)
                        .build())
                .get(0);
        return end.hasLastOffset() ? OptionalLong.of(end.getLastOffset()) : OptionalLong.empty();
    }

    List<List<Long>> skipped(List<TopicPartition> partitions) {
        return lookUp(request(partitions, Position.latest())
                        .setUncommitted(true)
                        .build())
                .stream()
                .map(PartitionOffset::getSkippedList)
                .toList();
    }

    private static LookupOffsetsRequest.Builder request(List<TopicPartition> partitions, Position at) {
        return LookupOffsetsRequest.newBuilder()
                .setAt(CommonMessages.toProto(at))
                .addAllPartitions(
                        partitions.stream().map(CommonMessages::toProto).toList());
    }

    private List<PartitionOffset> lookUp(LookupOffsetsRequest request) {
        long started = System.nanoTime();
        while (true) {
            List<PartitionOffset> found = calls.repeat(
                            LogServiceGrpc::newBlockingStub, service -> service.lookupOffsets(request))
                    .getOffsetsList();
            HoldfastException failure = failure(found);
            if (failure == null) {
                return found;
            }
            long elapsed = System.nanoTime() - started;
            boolean behind = failure.reason() == ErrorReason.PARTITION_NOT_FOUND
                    && request.getPartitionsCount() > 1
                    && elapsed < METADATA_DELAY.toNanos();
            if (!(failure.isRetryable() || behind) || elapsed > calls.timeout().toNanos()) {
                throw failure;
            }
            calls.preferAnother();
            UnaryCalls.pause();
        }
    }

    private static @Nullable HoldfastException failure(List<PartitionOffset> found) {
        return found.stream()
                .filter(PartitionOffset::hasError)
                .findFirst()
                .map(one -> GrpcErrors.of(one.getError()))
                .orElse(null);
    }

    long offset(TopicPartition partition, Position at) {
        return offsets(List.of(partition), at).get(0);
    }
}
