package io.holdfast.client;

import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.PartitionOffset;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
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
        return lookUp(partitions, at, uncommitted).stream()
                .map(PartitionOffset::getOffset)
                .toList();
    }

    /** How many offsets before a position the logs have together, without those that were skipped. */
    long countBefore(List<TopicPartition> partitions, Position at) {
        List<Long> starts = offsets(partitions, Position.earliest());
        List<PartitionOffset> ends = lookUp(partitions, at, false);
        return IntStream.range(0, ends.size())
                .mapToLong(
                        i -> Math.max(0, ends.get(i).getOffset() - ends.get(i).getSkippedBefore() - starts.get(i)))
                .sum();
    }

    List<List<Long>> skipped(List<TopicPartition> partitions) {
        return lookUp(partitions, Position.latest(), true).stream()
                .map(PartitionOffset::getSkippedList)
                .toList();
    }

    private List<PartitionOffset> lookUp(List<TopicPartition> partitions, Position at, boolean uncommitted) {
        LookupOffsetsRequest request = LookupOffsetsRequest.newBuilder()
                .setAt(CommonMessages.toProto(at))
                .setUncommitted(uncommitted)
                .addAllPartitions(
                        partitions.stream().map(CommonMessages::toProto).toList())
                .build();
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
                    && partitions.size() > 1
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
