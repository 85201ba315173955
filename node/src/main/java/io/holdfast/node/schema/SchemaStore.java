package io.holdfast.node.schema;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.PartitionRecovery;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's {@link SchemaTable} up with the registry's topic, and appends to that topic. It reads only when a request asks, so an
 * unused registry costs nothing, and its partition can hibernate. Any thread; no method blocks.
 */
final class SchemaStore {
    private static final int READ_BYTES = 1 << 20;

    /** With more changes than this, a node builds a new table. For that it need not keep the removals, whose number has no limit. */
    private static final int CHANGES_MAX = 10_000;

    private final Log log;
    private final MemoryShare memory;
    private final Executor executor;
    private final SharedCall<Loaded> reads = new SharedCall<>(() -> GrpcFutures.outsideRequest(this::catchUp));
    private volatile Loaded loaded = new Loaded(Lineage.NONE, new SchemaTable());
    /** Guarded by this object. */
    private long countedBytes;

    /** The registry's topic. Every failure is one of the future. */
    interface Log {
        /** As this node knows it now. */
        @Nullable
        TopicRow topic();

        CompletableFuture<Void> refreshMetadata();

        CompletableFuture<ReadResponse> read(ReadRequest request);

        CompletableFuture<PublishResponse> publish(PublishRequest request);
    }

    /** While this stays the same, the log only grows. */
    record Lineage(long topicId, long mirrorEpoch, PartitionRecovery recovery) {
        static final Lineage NONE = new Lineage(0, 0, PartitionRecovery.getDefaultInstance());

        static Lineage of(@Nullable TopicRow topic) {
            return topic == null || !SchemaTopic.isRegistry(topic)
                    ? NONE
                    : new Lineage(
                            topic.getTopicId(),
                            topic.getMirror().getEpoch(),
                            topic.getAssignments(0).getRecovery());
        }
    }

    record Loaded(Lineage lineage, SchemaTable table) {}

    SchemaStore(Log log, MemoryShare memory, Executor executor) {
        this.log = log;
        this.memory = memory;
        this.executor = executor;
    }

    /** What this node has read so far. Null if the topic was created, replaced or recovered since. */
    @Nullable
    Loaded known() {
        Loaded last = loaded;
        return last.lineage.equals(Lineage.of(log.topic())) ? last : null;
    }

    /** Has every change that was acknowledged before this call. */
    CompletableFuture<Loaded> current() {
        return reads.ask().copy();
    }

    private CompletableFuture<Loaded> catchUp() {
        if (Lineage.of(log.topic()).equals(Lineage.NONE)) {
            return reload();
        }
        Loaded known = known();
        return (known == null ? load() : readOn(known, known.table.end(), new HashMap<>()))
                .exceptionallyCompose(failure -> switch (Errors.refusal(failure).reason()) {
                    case ERROR_REASON_OFFSET_OUT_OF_RANGE, ERROR_REASON_TOPIC_DELETED, ERROR_REASON_TOPIC_NOT_FOUND ->
                        reload();
                    default -> CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<Loaded> reload() {
        return log.refreshMetadata().thenCompose(ok -> load());
    }

    private CompletableFuture<Loaded> load() {
        Loaded none = new Loaded(Lineage.NONE, new SchemaTable());
        loaded = none; // the heap may have no room for two tables
        count();
        Lineage lineage = Lineage.of(log.topic());
        return lineage.equals(Lineage.NONE)
                ? CompletableFuture.completedFuture(none)
                : readOn(new Loaded(lineage, new SchemaTable()), 0, new HashMap<>());
    }

    /** The table gets all records at once, because a part of a compacted log is no state that the registry has had. */
    private CompletableFuture<Loaded> readOn(Loaded target, long offset, Map<ByteString, RegistryRecord> lastByKey) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(
                        TopicPartition.newBuilder().setTopic(SchemaTopic.NAME).setTopicId(target.lineage.topicId))
                .setStart(
                        offset == 0
                                ? Start.newBuilder().setEarliest(true)
                                : Start.newBuilder().setOffset(offset))
                .setBytesMax(READ_BYTES)
                .build();
        return log.read(request)
                .thenComposeAsync(
                        page -> {
                            // The metadata can tell of a recovery later than the log does.
                            long end = target.table.end();
                            boolean mayHaveLostRecords = end > 0 && SchemaTopic.isSkip(end, page.getHighWatermark());
                            boolean isInUse = target.equals(loaded);
                            if (mayHaveLostRecords
                                    || (isInUse && lastByKey.size() > CHANGES_MAX)
                                    || !target.lineage.equals(Lineage.of(log.topic()))) {
                                return load();
                            }
                            for (StoredRecord stored : page.getRecordsList()) {
                                RegistryRecord record = RegistryRecords.decode(stored);
                                if (isInUse || !RegistryRecords.isRemoval(record)) {
                                    lastByKey.put(stored.getRecord().getKey(), record);
                                } else {
                                    lastByKey.remove(stored.getRecord().getKey());
                                }
                            }
                            if (page.getNextOffset() < page.getHighWatermark()) {
                                return readOn(target, page.getNextOffset(), lastByKey);
                            }
                            target.table.advance(lastByKey.values(), page.getNextOffset());
                            loaded = target;
                            count();
                            return CompletableFuture.completedFuture(target);
                        },
                        executor);
    }

    /** Stores one batch. Fails with EXPECTED_OFFSET_MISMATCH unless the log ends at the offset. */
    CompletableFuture<Void> append(Loaded target, long offset, List<RegistryRecord> records) {
        if (target.lineage.equals(Lineage.NONE)) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again: the topic of the registry was deleted meanwhile"));
        }
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(SchemaTopic.NAME)
                .setTopicId(target.lineage.topicId)
                .setPartition(0)
                .setExpectedOffset(offset)
                .setSkipLive(true)
                .addAllRecords(records.stream().map(RegistryRecords::encode).toList())
                .build();
        return log.publish(request).thenAccept(response -> {
            if (response.getResults(0).hasError()) {
                throw Errors.refusal(response.getResults(0).getError());
            }
            target.table.advance(records, offset + records.size());
            count();
        });
    }

    /** A node cannot refuse what is stored. */
    private synchronized void count() {
        long growth = loaded.table.heapBytes() - countedBytes;
        countedBytes += growth;
        if (growth > 0) {
            memory.take(growth);
        } else {
            memory.release(-growth);
        }
    }
}
