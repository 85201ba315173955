package io.holdfast.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.RecordMessages;
import io.holdfast.client.grpc.SnapshotMessages;
import io.holdfast.client.grpc.TopicMessages;
import io.holdfast.record.RecordBatch;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeclareQueueRequest;
import io.holdfast.v1.DescribeSnapshotRequest;
import io.holdfast.v1.ExportSessionsRequest;
import io.holdfast.v1.ExportSessionsResponse;
import io.holdfast.v1.ExportedSession;
import io.holdfast.v1.ListRetainedRequest;
import io.holdfast.v1.ListRetainedResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.MergeSchemasRequest;
import io.holdfast.v1.PlacedBatch;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.ReadFormat;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.RestoreRetainedRequest;
import io.holdfast.v1.RestoreSessionsRequest;
import io.holdfast.v1.RestoreSnapshotRequest;
import io.holdfast.v1.RetainedServiceGrpc;
import io.holdfast.v1.SchemaServiceGrpc;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.SessionServiceGrpc;
import io.holdfast.v1.SnapshotPartition;
import io.holdfast.v1.SnapshotServiceGrpc;
import io.holdfast.v1.SoughtPartition;
import io.holdfast.v1.Start;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies stored records out of a cluster, and restores topics, records, groups and sessions. {@code holdfast backup} uses it. Methods block and throw
 * {@link HoldfastException}. Thread-safe.
 */
public final class BackupAdmin {
    private static final int RETAINED_PAGE = 1000;

    private final UnaryCalls calls;
    private final TopicAdmin topics;

    BackupAdmin(UnaryCalls calls) {
        this.calls = calls;
        this.topics = new TopicAdmin(calls);
    }

    /** All topics, by name. Unlike {@link TopicAdmin#list()}, it includes every change that was made before the call, or fails. */
    public List<Topic> topics() {
        return topics.list("", true);
    }

    /** All queue groups. Unlike {@link QueueGroupAdmin#list()}, it includes every change that was made before the call, or fails. */
    public List<QueueGroup> queueGroups() {
        return new QueueGroupAdmin(calls).list("", true);
    }

    /** The names, labels and options that the clients of Google Pub/Sub have set. */
    public ProjectBackups projects() {
        return new ProjectBackups(calls);
    }

    /**
     * Adds rows of another schema registry to that of the cluster. It can be repeated.
     *
     * @param rows at most 128 values of records of the topic {@code holdfast-schemas}, each after those that it needs
     * @throws HoldfastException SCHEMA_CONFLICT if an id or a version has another schema
     */
    public void mergeSchemas(List<byte[]> rows) {
        MergeSchemasRequest request = MergeSchemasRequest.newBuilder()
                .addAllRows(rows.stream().map(UnsafeByteOperations::unsafeWrap).toList())
                .build();
        calls.repeat(SchemaServiceGrpc::newBlockingStub, service -> service.mergeSchemas(request));
    }

    /** Positions and ends that fit together. */
    public BackupCuts cuts() {
        return new BackupCuts(calls);
    }

    /** The offset that the next record of each partition gets. Unlike {@link Position#latest}, it lies behind open transactions. */
    public List<Long> highWatermarks(List<TopicPartition> partitions) {
        return new OffsetLookup(calls).offsets(partitions, Position.latest(), true);
    }

    /** The ranges of offsets that a recovery or a restore has skipped in each partition: the first of each range, and the one after it. */
    public List<List<Long>> skippedOffsets(List<TopicPartition> partitions) {
        return new OffsetLookup(calls).skipped(partitions);
    }

    /**
     * Reads batches from an offset on. The first batch may start before the offset. At the end of the log there are none.
     *
     * @param untilOffset stop before this offset
     * @param bytesMax at least one batch is returned even if it is larger
     */
    public StoredBatches read(TopicPartition partition, long offset, long untilOffset, int bytesMax) {
        return read(partition, offset, untilOffset, bytesMax, false);
    }

    StoredBatches read(TopicPartition partition, long offset, long untilOffset, int bytesMax, boolean uncommitted) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setStart(Start.newBuilder().setOffset(offset))
                .setUntilOffset(untilOffset)
                .setBytesMax(bytesMax)
                .setUncommitted(uncommitted)
                .setFormat(ReadFormat.READ_FORMAT_BATCHES)
                .build();
        return batches(calls.repeat(LogServiceGrpc::newBlockingStub, service -> service.read(request)));
    }

    static StoredBatches batches(ReadResponse response) {
        List<StoredBatch> batches = new ArrayList<>();
        ByteBuffer bytes = response.getBatches().asReadOnlyByteBuffer();
        while (bytes.hasRemaining()) {
            int size = RecordBatch.sizeAt(bytes);
            batches.add(new StoredBatch(
                    bytes.slice(bytes.position(), size), response.getBatchAppendTimesMs(batches.size())));
            bytes.position(bytes.position() + size);
        }
        return new StoredBatches(batches, response.getNextOffset());
    }

    /** Creates a dead-letter topic. Without a restore the cluster creates it when a group needs it. */
    public Topic restoreDeadLetterTopic(String name, TopicConfig config) {
        return topics.create(CreateTopicRequest.newBuilder()
                .setName(name)
                .setConfig(TopicMessages.toProto(config))
                .setDeadLetters(true)
                .build());
    }

    /**
     * Appends batches at their original offsets. The partition must end at the first offset, unless it never had a record.
     *
     * @param batches empty: an empty partition starts at the offset
     * @param records number of offsets that the batches cover
     * @return offset after the last record
     * @throws HoldfastException EXPECTED_OFFSET_MISMATCH if the partition ends at another offset
     */
    public long restore(
            TopicPartition partition, long firstOffset, long appendTimeMs, List<ByteBuffer> batches, int records) {
        RestoreBatchesRequest.Builder request = RestoreBatchesRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setFirstOffset(firstOffset)
                .setAppendTimeMs(appendTimeMs);
        batches.forEach(batch -> request.addBatches(UnsafeByteOperations.unsafeWrap(batch)));
        return restore(partition, request.build(), firstOffset + records);
    }

    /**
     * Appends batches, each at its own offset and with its own append time.
     *
     * @param from where the partition ends, or where it starts if it never had a record
     * @param batches at least one, in order. At most 65,535 offsets are left out before each
     * @return offset after the last record
     * @throws HoldfastException EXPECTED_OFFSET_MISMATCH if the partition ends at another offset; RECORD_TOO_LARGE if several batches,
     *     with 64 bytes more for each, exceed the node's limit for a batch
     */
    public long restore(TopicPartition partition, long from, List<RestoredBatch> batches) {
        return restore(
                partition,
                placed(partition, from, batches),
                batches.get(batches.size() - 1).endOffset());
    }

    static RestoreBatchesRequest placed(TopicPartition partition, long from, List<RestoredBatch> batches) {
        RestoreBatchesRequest.Builder request = RestoreBatchesRequest.newBuilder()
                .setPartition(CommonMessages.toProto(partition))
                .setFirstOffset(from);
        for (RestoredBatch batch : batches) {
            request.addPlacedBatches(PlacedBatch.newBuilder()
                    .setFirstOffset(batch.firstOffset())
                    .setAppendTimeMs(batch.appendTimeMs())
                    .setBatch(UnsafeByteOperations.unsafeWrap(batch.bytes())));
        }
        return request.build();
    }

    /**
     * Skips offsets whose records were deleted by compaction: a partition that ends at {@code from} continues at {@code to}.
     *
     * @throws HoldfastException EXPECTED_OFFSET_MISMATCH if the partition ends at another offset
     */
    public void skip(TopicPartition partition, long from, long to, long appendTimeMs) {
        restore(
                partition,
                RestoreBatchesRequest.newBuilder()
                        .setPartition(CommonMessages.toProto(partition))
                        .setSkipFrom(from)
                        .setFirstOffset(to)
                        .setAppendTimeMs(appendTimeMs)
                        .build(),
                to);
    }

    /** @param after end of the partition after a successful call */
    private long restore(TopicPartition partition, RestoreBatchesRequest request, long after) {
        try {
            long end = calls.repeat(BackupServiceGrpc::newBlockingStub, service -> service.restoreBatches(request))
                    .getNextOffset();
            if (end != after) { // without batches, the node does not compare offsets
                throw HoldfastException.notApplied(
                        ErrorReason.EXPECTED_OFFSET_MISMATCH,
                        "name an empty partition: " + partition + " ends at offset " + end);
            }
            return end;
        } catch (HoldfastException e) {
            try {
                if (e.reason() == ErrorReason.EXPECTED_OFFSET_MISMATCH
                        && topics.offset(partition, Position.latest()) == after) {
                    return after; // an earlier attempt, whose outcome was unknown, has done it
                }
            } catch (HoldfastException lookup) {
                throw e.outcome() == WriteOutcome.NOT_APPLIED ? lookup : lookup.afterUnknown();
            }
            throw e;
        }
    }

    /**
     * Moves a queue group to the position of the group that it replaces.
     *
     * @param floor of the replaced group
     * @param deadLetterState of the replaced group, see {@link QueueGroupDescription.Partition}; empty if it is not known
     */
    public void restorePosition(TopicPartition partition, String group, long floor, byte[] deadLetterState) {
        SeekQueueGroupRequest request = SeekQueueGroupRequest.newBuilder()
                .setTopic(partition.topic())
                .setName(group)
                .addPartitions(partition.partition())
                .setTo(Start.newBuilder().setOffset(floor))
                .setDeadLetterState(ByteString.copyFrom(deadLetterState))
                .build();
        SoughtPartition sought = calls.once(
                        QueueGroupServiceGrpc::newBlockingStub, service -> service.seekQueueGroup(request))
                .getPartitions(0);
        if (sought.hasError()) {
            throw GrpcErrors.of(sought.getError());
        }
    }

    /** All snapshots of queue groups. It includes every change that was made before the call, or fails. */
    public List<GroupSnapshot> snapshots() {
        return new SnapshotAdmin(calls).list("", true);
    }

    /** The opaque state of a snapshot in each partition. Export it before you read the ends of its topic. */
    public List<byte[]> exportSnapshot(String name) {
        DescribeSnapshotRequest request = DescribeSnapshotRequest.newBuilder()
                .setName(name)
                .setWithStates(true)
                .build();
        List<byte[]> states = new ArrayList<>();
        for (SnapshotPartition partition : calls.repeat(
                        SnapshotServiceGrpc::newBlockingStub, service -> service.describeSnapshot(request))
                .getPartitionsList()) {
            if (partition.hasError()) {
                throw GrpcErrors.of(partition.getError());
            }
            states.add(partition.getState().toByteArray());
        }
        return states;
    }

    /**
     * Creates a snapshot of a topic whose records are restored already.
     *
     * @param states from {@link #exportSnapshot}
     * @throws HoldfastException SNAPSHOT_EXISTS if the cluster has a snapshot with this name
     */
    public void restoreSnapshot(String name, String topic, String group, SnapshotConfig config, List<byte[]> states) {
        RestoreSnapshotRequest request = RestoreSnapshotRequest.newBuilder()
                .setName(name)
                .setTopic(topic)
                .setGroup(group)
                .setConfig(SnapshotMessages.toProto(config))
                .addAllStates(states.stream().map(ByteString::copyFrom).toList())
                .build();
        calls.once(SnapshotServiceGrpc::newBlockingStub, service -> service.restoreSnapshot(request));
    }

    /**
     * Declares a queue whose topic and group are restored already. They keep their settings, records and position.
     *
     * @param ownsTopic of the queue that it replaces
     */
    public DeclaredQueue restoreQueue(QueueDeclaration queue, boolean ownsTopic) {
        return new ExchangeAdmin(calls)
                .declare(DeclareQueueRequest.newBuilder().setAdopt(true).setOwnTopic(ownsTopic), queue);
    }

    /**
     * The sessions that outlive their connections. Export them before you read the ends of topics.
     *
     * @param page {@link ExportedPage#nextPage} of the previous page; empty for the first page
     */
    public ExportedPage exportSessions(String page) {
        ExportSessionsRequest request =
                ExportSessionsRequest.newBuilder().setPageToken(page).build();
        ExportSessionsResponse response =
                calls.repeat(SessionServiceGrpc::newBlockingStub, service -> service.exportSessions(request));
        return new ExportedPage(encode(response.getSessionsList()), response.getNextPageToken());
    }

    /**
     * Adds sessions whose topics are restored already. A client id that has a session keeps it.
     *
     * @param sessions from {@link #exportSessions}: at most 1,000, and about 1 MiB
     * @return how many were added
     */
    public int restoreSessions(List<byte[]> sessions) {
        return restoreSessions(sessions, List.of());
    }

    /** @param formerTopicIds of the restored topics. A session loses its positions in an earlier topic of the same name */
    public int restoreSessions(List<byte[]> sessions, List<Long> formerTopicIds) {
        return restoreSessions(sessions, formerTopicIds, false);
    }

    int restoreSessions(List<byte[]> sessions, List<Long> formerTopicIds, boolean replaces) {
        RestoreSessionsRequest request = RestoreSessionsRequest.newBuilder()
                .setReplace(replaces)
                .addAllSessions(decode(sessions, ExportedSession.parser()))
                .addAllFormerTopicIds(formerTopicIds)
                .build();
        return calls.repeat(SessionServiceGrpc::newBlockingStub, service -> service.restoreSessions(request))
                .getRestored();
    }

    /** @param page {@link ExportedPage#nextPage} of the previous page; empty for the first page */
    public ExportedPage exportRetained(String page) {
        ListRetainedRequest request = ListRetainedRequest.newBuilder()
                .setPageToken(page)
                .setPageSize(RETAINED_PAGE)
                .build();
        ListRetainedResponse response =
                calls.repeat(RetainedServiceGrpc::newBlockingStub, service -> service.listRetained(request));
        return new ExportedPage(encode(response.getMessagesList()), response.getNextPageToken());
    }

    /**
     * Retains messages without publishing them. A subject that has a retained message keeps it.
     *
     * @param messages from {@link #exportRetained}: at most 1,000
     * @return how many were added
     */
    public int restoreRetained(List<byte[]> messages) {
        return restoreRetained(messages, false);
    }

    int restoreRetained(List<byte[]> messages, boolean replaces) {
        RestoreRetainedRequest request = RestoreRetainedRequest.newBuilder()
                .setReplace(replaces)
                .addAllMessages(decode(messages, io.holdfast.v1.RetainedMessage.parser()))
                .build();
        return calls.repeat(RetainedServiceGrpc::newBlockingStub, service -> service.restoreRetained(request))
                .getRestored();
    }

    static List<byte[]> encode(List<? extends MessageLite> messages) {
        return messages.stream().map(MessageLite::toByteArray).toList();
    }

    private static <M> List<M> decode(List<byte[]> items, Parser<M> parser) {
        List<M> messages = new ArrayList<>();
        for (byte[] item : items) {
            try {
                messages.add(parser.parseFrom(item));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException(
                        "pass the items of an export: item " + messages.size() + " is none", e);
            }
        }
        return messages;
    }

    /**
     * Sends records to a partition in one call, without a producer. If the call fails, some records may be stored.
     *
     * @throws HoldfastException also if one of the records was refused
     */
    public void publish(TopicPartition partition, List<ProducerRecord> records) {
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(partition.topic())
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .addAllRecords(records.stream().map(RecordMessages::toProto).toList())
                .build();
        List<PublishResult> results = calls.once(LogServiceGrpc::newBlockingStub, service -> service.publish(request))
                .getResultsList();
        for (PublishResult result : results) {
            if (result.hasError()) {
                HoldfastException refusal = GrpcErrors.of(result.getError());
                throw results.stream().allMatch(PublishResult::hasError) ? refusal : refusal.afterFirstSteps();
            }
        }
    }

    /** Copies and restores what streams have deleted. */
    public StreamBackups streams() {
        return new StreamBackups(calls);
    }
}
