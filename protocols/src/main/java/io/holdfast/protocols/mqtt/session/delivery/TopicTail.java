package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.util.concurrent.MoreExecutors;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.v1.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Reads the new records of one topic, once for all MQTT sessions of this node. Its state belongs to its tasks. Any thread. */
final class TopicTail implements LogFollower.Source {
    private static final int READS_MAX = 8;
    private static final int READ_BYTES = 256 << 10;

    /** A message is kept for this many ticks, and for at most twice as many. */
    private static final int KEPT_TICKS = 5;

    private final TopicReads logs;
    private final TailReaders readers;
    private final MemoryShare memory;
    private final Executor inOrder;
    private final Map<Integer, PartitionTail> partitions = new ConcurrentHashMap<>();
    private final Map<Integer, Long> next = new HashMap<>();
    private Map<Integer, Long> nextAtLastTrim = Map.of();
    private TopicRow topic;

    /** Null while the ends of the partitions are unknown. */
    private @Nullable LogFollower follower;

    private boolean isLookingUp;
    private boolean isClosed;
    private int ticks;

    TopicTail(TopicRow topic, TopicReads logs, TailReaders readers, MemoryShare memory, Executor executor) {
        this.topic = topic;
        this.logs = logs;
        this.readers = readers;
        this.memory = memory;
        inOrder = MoreExecutors.newSequentialExecutor(executor);
    }

    /** Null while the partition is not read. */
    @Nullable
    PartitionTail partition(int partition) {
        return partitions.get(partition);
    }

    /** Begins to read, also after a failure, and finds added partitions. Call it once per tick. */
    void tick(TopicRow now) {
        inOrder.execute(() -> {
            topic = now;
            if (follower != null) {
                addPartitions(follower, List.of());
                trimIfDue();
            } else if (!isLookingUp && !isClosed) {
                lookUp();
            }
        });
    }

    private void lookUp() {
        isLookingUp = true;
        logs.ends(topic.getTopicId())
                .whenCompleteAsync(
                        (ends, failure) -> {
                            isLookingUp = false;
                            if (failure == null && !isClosed) {
                                follower = new LogFollower(
                                        READS_MAX,
                                        ConnectionMemory.UNLIMITED,
                                        () -> true,
                                        why -> stop(),
                                        inOrder,
                                        logs.timer());
                                addPartitions(follower, ends);
                            }
                        },
                        inOrder);
    }

    private void addPartitions(LogFollower to, List<Long> offsets) {
        for (int partition = next.size(); partition < topic.getAssignmentsCount(); partition++) {
            long offset = partition < offsets.size() ? offsets.get(partition) : 0;
            next.put(partition, offset);
            partitions.put(partition, new PartitionTail(offset, readers, memory));
            to.add(this, partition);
        }
        to.resume();
    }

    private void trimIfDue() {
        if (++ticks % KEPT_TICKS == 0) {
            partitions.forEach((partition, tail) -> tail.trim(nextAtLastTrim.getOrDefault(partition, 0L)));
            nextAtLastTrim = Map.copyOf(next);
        }
    }

    @Override
    public Map<Integer, Long> next() {
        return next;
    }

    @Override
    public LogFollower.@Nullable Parent parent(int partition) {
        return LogFollower.Parent.of(topic, partition);
    }

    @Override
    public CompletableFuture<LogFollower.Page> page(int partition, long offset) {
        return logs.reads()
                .follow(TopicReads.request(topic, partition, offset)
                        .setBytesMax(READ_BYTES)
                        .build())
                .thenApply(response -> new LogFollower.Page(
                        response.getNextOffset(),
                        response.getHighWatermark(),
                        () -> append(partition, response.getRecordsList(), response.getNextOffset())));
    }

    private void append(int partition, List<StoredRecord> records, long untilOffset) {
        next.put(partition, untilOffset);
        Objects.requireNonNull(partitions.get(partition)).append(topic, records, untilOffset);
    }

    @Override
    public CompletableFuture<Long> earliest(int partition) {
        return logs.reads().earliest(MetadataImage.topicPartition(topic, partition));
    }

    @Override
    public CompletableFuture<Void> readable(int partition, long offset) {
        return logs.readable(topic, partition, offset);
    }

    @Override
    public void sendDeleted(int partition, long fromOffset, long untilOffset) {
        append(partition, List.of(), untilOffset);
    }

    /** The sessions read for themselves then, and meet the failure only if it concerns them. */
    private void stop() {
        if (follower != null) {
            follower.stop();
            follower = null;
        }
        partitions.values().forEach(PartitionTail::close);
        partitions.clear();
        next.clear();
    }

    void close() {
        inOrder.execute(() -> {
            isClosed = true;
            stop();
        });
    }
}
