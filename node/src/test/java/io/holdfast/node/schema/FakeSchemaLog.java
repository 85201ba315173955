package io.holdfast.node.schema;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The registry's topic in memory. Its pages are short, so that they split batches. */
final class FakeSchemaLog implements SchemaStore.Log {
    private static final int PAGE_RECORDS = 25;

    /** Without threads, each page takes room on the stack. */
    private static final int PAGES_MAX = 40;

    private final NavigableMap<Long, Record> records = new TreeMap<>();
    private long topicId = 1;
    private long end;

    long end() {
        return end;
    }

    void add(Record record) {
        records.put(end++, record);
    }

    void compact() {
        Set<ByteString> keys = new HashSet<>();
        records.descendingMap().values().removeIf(record -> !keys.add(record.getKey()));
    }

    void truncate(long offset) {
        records.tailMap(offset).clear();
        end = offset;
    }

    /** As a recovery whose survivor ends at the offset. */
    void recoverAt(long offset) {
        truncate(offset);
        end += Recoveries.SKIP_MIN;
    }

    void replace() {
        truncate(0);
        topicId++;
    }

    @Override
    public TopicRow topic() {
        return TopicRow.newBuilder()
                .setName(SchemaTopic.NAME)
                .setTopicId(topicId)
                .setConfig(SchemaTopic.CONFIG)
                .addAssignments(PartitionAssignment.getDefaultInstance())
                .build();
    }

    @Override
    public CompletableFuture<Void> refreshMetadata() {
        return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        if (request.getStart().getOffset() > end) {
            return CompletableFuture.failedFuture(
                    Refusal.of(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, "beyond the end"));
        }
        ReadResponse.Builder page =
                ReadResponse.newBuilder().setHighWatermark(end).setNextOffset(end);
        records.tailMap(request.getStart().getOffset()).entrySet().stream()
                .limit(Math.max(PAGE_RECORDS, records.size() / PAGES_MAX))
                .forEach(one -> page.setNextOffset(one.getKey() + 1)
                        .addRecordsBuilder()
                        .setOffset(one.getKey())
                        .setRecord(one.getValue()));
        return CompletableFuture.completedFuture(page.build());
    }

    @Override
    public CompletableFuture<PublishResponse> publish(PublishRequest request) {
        if (request.hasExpectedOffset() && request.getExpectedOffset() != end) {
            return CompletableFuture.failedFuture(
                    Refusal.of(ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH, "another end"));
        }
        request.getRecordsList().forEach(this::add);
        return CompletableFuture.completedFuture(PublishResponse.newBuilder()
                .addResults(PublishResult.getDefaultInstance())
                .build());
    }
}
