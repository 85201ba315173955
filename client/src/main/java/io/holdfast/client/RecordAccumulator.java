package io.holdfast.client;

import io.holdfast.client.RoutingCache.PartitionKey;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of a producer that are not acknowledged yet. It adds each record to the buffer of its partition, by the record's key, where
 * they fill batches. Guarded by the producer's lock.
 */
final class RecordAccumulator {
    private static final long TRIM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ProducerSettings settings;
    private final ProducerIdentity identity;
    private final SendMemory memory;
    private final KeyPlacement placement;
    private final Supplier<SizeLimits> limits;
    private final SendLedger ledger;
    private final BatchMemory batchMemory;
    private final Map<PartitionKey, PartitionBuffer> buffers = new HashMap<>();
    /** The buffer that got the last record. */
    private @Nullable PartitionBuffer lastBuffer;

    /** Batches whose callbacks have not all run yet. Batches are added with the lock held. */
    private final Set<PendingBatch> unsettled = ConcurrentHashMap.newKeySet();

    private long trimmedNanos = System.nanoTime();

    RecordAccumulator(
            ProducerSettings settings,
            ProducerIdentity identity,
            SendMemory memory,
            KeyPlacement placement,
            Supplier<SizeLimits> limits,
            SendLedger ledger) {
        this.ledger = ledger;
        this.limits = limits;
        this.settings = settings;
        this.identity = identity;
        this.memory = memory;
        this.placement = placement;
        batchMemory = new BatchMemory(settings.batchBytesMax());
    }

    Collection<PartitionBuffer> buffers() {
        return buffers.values();
    }

    /** Whether the routes that it has adopted have the topic. */
    boolean knows(String topic) {
        return !placement.ranges(topic).isEmpty();
    }

    /**
     * Adds a record to the open batch of its partition.
     *
     * @param bytes limit of its size in the batch
     * @return the buffer of the partition
     */
    PartitionBuffer add(ProducerRecord record, LogRecord log, int bytes, SendCallback callback) {
        Integer asked = record.partition();
        byte[] key = KeyPlacement.keyOf(log);
        boolean byKey = asked == null && key != null;
        int partition;
        if (asked != null) {
            partition = asked;
        } else if (key != null) {
            partition = placement.partitionOf(record.topic(), key);
        } else {
            partition = placement.stickyPartition(record.topic());
        }
        PartitionBuffer buffer = buffer(record.topic(), partition);
        PendingBatch batch = openBatch(buffer, log, bytes, record.isScheduled());
        if (batch == null) {
            batch = newBatch(
                    buffer,
                    record.isScheduled(),
                    System.nanoTime() + settings.deliveryTimeout().toNanos());
        }
        batch.add(log, bytes, byKey, callback);
        memory.take(bytes);
        return buffer;
    }

    private PartitionBuffer buffer(String topic, int partition) {
        PartitionBuffer buffer = lastBuffer;
        if (buffer == null
                || buffer.key().partition() != partition
                || buffer.key().topicId() != placement.ranges(topic).topicId()
                || !buffer.key().topic().equals(topic)) {
            buffer = buffers.computeIfAbsent(
                    new PartitionKey(topic, placement.ranges(topic).topicId(), partition),
                    key -> new PartitionBuffer(key, identity.epoch(), placement.ranges(topic)));
            lastBuffer = buffer;
        }
        if (buffer.isEmpty()) {
            buffer.placeAsOf(placement.ranges(topic));
        }
        return buffer;
    }

    /** The open batch of the buffer, if it has room for the record; else null. */
    private @Nullable PendingBatch openBatch(PartitionBuffer buffer, LogRecord record, int bytes, boolean scheduled) {
        PendingBatch open = buffer.open();
        int ofTopic = placement.ranges(buffer.key().topic()).batchBytesMax();
        int batchBytesMax = Math.min(
                settings.batchBytesMax(), Math.min(ofTopic, limits.get().batchBytes()));
        if (open != null && !open.hasRoomFor(record, scheduled, bytes, batchBytesMax)) {
            seal(buffer);
            return null;
        }
        return open;
    }

    private PendingBatch newBatch(PartitionBuffer buffer, boolean scheduled, long deadlineNanos) {
        PendingBatch batch = new PendingBatch(buffer, scheduled, settings.compression(), batchMemory, deadlineNanos);
        buffer.open(batch);
        unsettled.add(batch);
        if (identity.transaction() == null) {
            ledger.add(batch.results().answered());
        }
        batch.results().settled().thenRun(() -> unsettled.remove(batch));
        return batch;
    }

    /** Seals the open batch of the buffer, which is ready to be sent. Records without a key then go to another partition. */
    void seal(PartitionBuffer buffer) {
        buffer.seal(identity.id());
        placement.unstick(buffer.key().topic());
    }

    /** Removes a batch that was taken out of its buffer and has failed. */
    void giveUp(PendingBatch batch) {
        memory.giveBack(batch.reservedBytes());
    }

    /** Removes a batch that was stored or has failed. */
    void remove(PendingBatch batch) {
        batch.buffer().queue().remove(batch);
        memory.giveBack(batch.reservedBytes());
    }

    /** Removes and returns all unacknowledged batches. */
    List<PendingBatch> takeAll() {
        List<PendingBatch> all = new ArrayList<>();
        buffers.values().forEach(buffer -> all.addAll(buffer.takeAll()));
        return all;
    }

    /** For each batch, a future that completes when the callbacks of all its records have run. It never completes with a failure. */
    List<CompletableFuture<Void>> unsettled() {
        return unsettled.stream().map(batch -> batch.results().settled()).toList();
    }

    /** The same as {@link #unsettled}, but the futures do not wait for callbacks. */
    List<CompletableFuture<Void>> unanswered() {
        return unsettled.stream().map(batch -> batch.results().answered()).toList();
    }

    /** Whether an acknowledgement or the close of the client waits for records. */
    boolean isAwaited() {
        return ledger.isAwaited();
    }

    /** Frees memory that was not needed lately. Call it regularly. */
    void trim(long nowNanos) {
        if (nowNanos - trimmedNanos > TRIM_NANOS) {
            trimmedNanos = nowNanos;
            batchMemory.trim();
        }
    }

    // ---- keys that have moved

    /** Called when the routes have changed. */
    void adoptRoutes() {
        placement.adoptRoutes(buffers.values());
    }

    /** Removes and returns the batches of a buffer that are not in flight, in order, to move them or to fail them. */
    List<PendingBatch> takeIdle(PartitionBuffer buffer) {
        List<PendingBatch> batches =
                buffer.takeIdle(placement.ranges(buffer.key().topic()));
        placement.settled(buffer);
        return batches;
    }

    /** Removes empty buffers. */
    void forget(Predicate<PartitionKey> which) {
        buffers.values().removeIf(buffer -> buffer.isEmpty() && which.test(buffer.key()));
    }

    /**
     * Moves the records of batches to the partitions that have their keys now. The batches were removed from a buffer, in order, because a
     * partition was split or the topic was replaced.
     *
     * @return the buffers that have the records now
     */
    Set<PartitionBuffer> placeAnew(PartitionBuffer buffer, List<PendingBatch> batches) {
        String topic = buffer.key().topic();
        Set<PartitionBuffer> filled = new LinkedHashSet<>();
        for (PendingBatch batch : batches) {
            memory.giveBack(batch.reservedBytes());
            Set<PendingBatch> into = new LinkedHashSet<>();
            List<LogRecord> records = batch.records();
            for (int i = 0; i < records.size(); i++) {
                LogRecord record = records.get(i);
                boolean byKey = batch.isByKey(i);
                int partition = byKey
                        ? placement.partitionOf(topic, placingKey(record))
                        : buffer.key().partition();
                PartitionBuffer to = buffer(topic, partition);
                int bytes = RecordBatchBuilder.sizeInBytesMax(record);
                PendingBatch open = openBatch(to, record, bytes, batch.isScheduled());
                if (open == null) {
                    open = newBatch(to, batch.isScheduled(), batch.deadlineNanos());
                }
                open.add(record, bytes, byKey, batch.results().callback(i));
                memory.take(bytes);
                filled.add(to);
                into.add(open);
            }
            batch.results().movedTo(into.stream().map(PendingBatch::results).toList());
        }
        return filled;
    }

    private static byte[] placingKey(LogRecord record) {
        return Objects.requireNonNull(KeyPlacement.keyOf(record), "a record that was placed by a key has none");
    }
}
