package io.holdfast.client;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.BackupCutMessages;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.ConsumerGroupMessages;
import io.holdfast.client.grpc.ExchangeMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.MirrorMessages;
import io.holdfast.client.grpc.StreamMessages;
import io.holdfast.client.grpc.TopicMessages;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.CopyBatchesRequest;
import io.holdfast.v1.CopyBatchesResponse;
import io.holdfast.v1.CopyNumbersRequest;
import io.holdfast.v1.CopyOffsetsRequest;
import io.holdfast.v1.CopyQueuePositionRequest;
import io.holdfast.v1.CopyScheduledRequest;
import io.holdfast.v1.DescribeMirrorRequest;
import io.holdfast.v1.DescribeMirrorResponse;
import io.holdfast.v1.DiscardDivergedRequest;
import io.holdfast.v1.ExportOffsetsRequest;
import io.holdfast.v1.FollowSourceRequest;
import io.holdfast.v1.MirrorRole;
import io.holdfast.v1.MirrorServiceGrpc;
import io.holdfast.v1.QueueGroupCut;
import io.holdfast.v1.ReportMirrorsRequest;
import io.holdfast.v1.SetMirrorRoleRequest;
import io.holdfast.v1.TopicDefinition;
import io.holdfast.v1.TopicEntry;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@code holdfast mirror}. A write takes the status of its topic, and fails with VERSION_MISMATCH if the role has changed
 * since. Each can be repeated. Methods block and throw {@link HoldfastException}. Thread-safe.
 */
public final class MirrorAdmin {
    private static final long ROLE_MINUTES_MAX = 10;
    private static final int OFFSET_BYTES_PER_CALL = 24 << 10;
    private static final int REPORTS_PER_CALL = 50;

    private final UnaryCalls calls;

    MirrorAdmin(UnaryCalls calls) {
        this.calls = calls;
    }

    /** All topics, also those that are no mirrors. It includes every change that was made before the call, or fails. */
    public List<MirrorStatus> list() {
        return new TopicAdmin(calls).rows("", true).map(MirrorMessages::status).toList();
    }

    /** The topics that have a role, as the answering node knows them. It needs no majority. */
    public List<MirrorStatus> known() {
        return new TopicAdmin(calls)
                .rows("", false)
                .filter(topic -> topic.hasMirror())
                .map(MirrorMessages::status)
                .toList();
    }

    public MirroredTopic describe(String topic) {
        DescribeMirrorResponse response = call(service -> service.describeMirror(
                DescribeMirrorRequest.newBuilder().setTopic(topic).build()));
        return MirrorMessages.fromProto(
                response,
                ProjectBackups.entries(
                        Stream.of(), response.getQueueGroupsList().stream().map(QueueGroupCut::getGroup)));
    }

    /** For each partition, the offset before which the limits of age and size delete records after a promotion; -1 if it does not answer. */
    public List<Long> retainedFrom(String topic) {
        DescribeMirrorRequest request = DescribeMirrorRequest.newBuilder()
                .setTopic(topic)
                .setWithRetention(true)
                .build();
        return call(service -> service.describeMirror(request)).getPartitionsList().stream()
                .map(one -> one.hasError() ? -1 : one.getRetainedFrom())
                .toList();
    }

    /** Of all consumer groups. */
    public List<BackupCut.Offsets> offsets() {
        return call(service -> service.exportOffsets(ExportOffsetsRequest.getDefaultInstance()))
                .getGroupsList()
                .stream()
                .map(BackupCutMessages::offsets)
                .toList();
    }

    /**
     * Gives the topic with the source's name its definition.
     *
     * @param epoch 0 creates the topic
     * @param replicas of a new topic; 0 for the default
     */
    public void follow(MirroredTopic source, long epoch, int replicas) {
        FollowSourceRequest.Builder request = FollowSourceRequest.newBuilder()
                .setTopic(source.name())
                .setEpoch(epoch)
                .setSource(source.identity())
                .setDefinition(ProjectBackups.parse(TopicDefinition.parser(), source.definition()))
                .setReplicas(replicas);
        source.queueGroups().forEach(one -> request.addQueueGroups(one.group().name()));
        call(service -> service.followSource(request.build()));
    }

    /**
     * The {@link MirroredTopic#definition} of a topic in a backup.
     *
     * @param keys as for {@link BackupAdmin#restoreTopic}
     * @param entry see {@link ProjectBackups#export}; null if it has none
     */
    public static byte[] definition(
            TopicConfig config, List<PartitionKeys> keys, boolean deadLetters, byte @Nullable [] entry) {
        TopicDefinition.Builder definition = TopicDefinition.newBuilder()
                .setConfig(TopicMessages.toDefinition(config))
                .addAllKeys(keys.stream().map(TopicMessages::toProto).toList())
                .setDeadLetters(deadLetters);
        if (entry != null) {
            definition.setEntry(ProjectBackups.parse(TopicEntry.parser(), entry));
        }
        return definition.build().toByteArray();
    }

    /** A binding as {@link MirroredTopic.Partition#relayState} has it. */
    public static byte[] definition(Binding binding) {
        return ExchangeMessages.toProto(binding).toByteArray();
    }

    /** An exchange as {@link MirroredTopic.Partition#relayState} has it. */
    public static byte[] definition(Exchange exchange) {
        return ExchangeMessages.toProto(exchange).toByteArray();
    }

    /** Gives the mirror of a stream other settings than its source has. Call it during a promotion, or a running mirror undoes it. */
    public void configureStream(MirroredTopic mirror, StreamConfig stream) {
        FollowSourceRequest.Builder request = FollowSourceRequest.newBuilder()
                .setTopic(mirror.name())
                .setEpoch(mirror.status().epoch())
                .setSource(mirror.status().source())
                .addAllQueueGroups(mirror.status().queueGroups())
                .setDefinition(ProjectBackups.parse(TopicDefinition.parser(), mirror.definition()));
        request.getDefinitionBuilder().getConfigBuilder().setStream(StreamMessages.toProto(stream));
        call(service -> service.followSource(request.build()));
    }

    /**
     * For a step that names no epoch, after it has read what it changes. From a promotion on, a topic and its source go their own ways.
     *
     * @throws HoldfastException VERSION_MISMATCH if the topic has got another role
     */
    public void checkRole(MirrorStatus topic) {
        MirrorStatus now = describe(topic.topic().name()).status();
        if (now.role() != topic.role() || now.epoch() != topic.epoch()) {
            throw HoldfastException.notApplied(
                    ErrorReason.VERSION_MISMATCH, "describe the mirror again: the topic has another role");
        }
    }

    /** Makes a topic read-only. When it returns, no partition takes records of clients. */
    public void demote(MirrorStatus topic) {
        setRole(topic, MirrorRole.MIRROR_ROLE_FOLLOWING, 0);
    }

    /** Ends the copy of records, and lets each partition leave out so many offsets. */
    public void beginPromotion(MirrorStatus topic, long skip) {
        setRole(topic, MirrorRole.MIRROR_ROLE_PROMOTING, skip);
    }

    public void finishPromotion(MirrorStatus topic) {
        setRole(topic, MirrorRole.MIRROR_ROLE_PROMOTED, 0);
    }

    private void setRole(MirrorStatus status, MirrorRole role, long skip) {
        SetMirrorRoleRequest request = SetMirrorRoleRequest.newBuilder()
                .setTopic(status.topic().name())
                .setTopicId(status.topic().id())
                .setEpoch(status.epoch())
                .setRole(role)
                .setSkip(skip)
                .build();
        Stopwatch time = Stopwatch.createStarted();
        while (true) {
            try {
                calls.call(
                        true,
                        null,
                        channel -> MirrorServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(ROLE_MINUTES_MAX, TimeUnit.MINUTES)
                                .setMirrorRole(request));
                return;
            } catch (HoldfastException e) { // a node opens further partitions only when the first ones hibernate
                if (e.reason() != ErrorReason.OVERLOADED || time.elapsed().toMinutes() >= ROLE_MINUTES_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * A part of a source's log.
     *
     * @param from where the target must end
     * @param batches as for {@link BackupAdmin#restore(TopicPartition, long, List)}, or none
     * @param next where the target ends afterwards
     * @param start the target deletes or skips the offsets before it
     * @param localStart see {@link MirroredTopic.Partition}
     */
    public record Part(long from, List<RestoredBatch> batches, long next, long start, long localStart) {}

    /** Has no effect if the partition ends at another offset than the part begins. Returns its end in either case. */
    public long copyBatches(MirroredTopic target, int partition, Part part) {
        return copyBatches(target, partition, part, CopyBatchesRequest.newBuilder());
    }

    /** @param kept see {@link MirroredTopic.Partition}. The target keeps all records from this offset on, wherever it ends */
    public long copyBatches(MirroredTopic target, int partition, Part part, long kept) {
        return copyBatches(
                target, partition, part, CopyBatchesRequest.newBuilder().setKeptOffset(kept));
    }

    private long copyBatches(MirroredTopic target, int partition, Part part, CopyBatchesRequest.Builder builder) {
        CopyBatchesRequest request = builder.setEpoch(target.status().epoch())
                .setBatches(BackupAdmin.placed(target.status().partition(partition), part.from(), part.batches()))
                .setNextOffset(part.next())
                .setStartOffset(part.start())
                .setLocalStartOffset(part.localStart())
                .build();
        String leader = target.partitions().get(partition).leader();
        return calls.call(true, leader.isEmpty() ? null : leader, channel -> send(channel, request))
                .getNextOffset();
    }

    /** gRPC refuses a message above the node's limit by itself, without details. */
    private static CopyBatchesResponse send(Channel channel, CopyBatchesRequest request) {
        try {
            return UnaryCalls.timed(MirrorServiceGrpc.newBlockingStub(channel)).copyBatches(request);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
                    && GrpcErrors.of(e).details().isEmpty()) {
                throw HoldfastException.notApplied(
                        ErrorReason.RECORD_TOO_LARGE,
                        "send fewer bytes: " + e.getStatus().getDescription());
            }
            throw e;
        }
    }

    public void copyPosition(MirrorStatus target, int partition, String group, BackupCut.QueuePosition position) {
        CopyQueuePositionRequest request = CopyQueuePositionRequest.newBuilder()
                .setEpoch(target.epoch())
                .setPartition(CommonMessages.toProto(target.partition(partition)))
                .setGroup(group)
                .setPosition(MirrorMessages.toProto(position))
                .build();
        call(service -> service.copyQueuePosition(request));
    }

    /**
     * @param offsets none: the topic only keeps its records for the group
     * @return false if the group keeps some of its offsets, because it reads or has read the mirror
     */
    public boolean copyOffsets(MirrorStatus target, ConsumerGroup group, List<BackupCut.Offset> offsets) {
        Iterator<BackupCut.Offset> rest = offsets.iterator();
        boolean hasOwn = false;
        boolean hasCopied = false;
        do {
            CopyOffsetsRequest.Builder request = CopyOffsetsRequest.newBuilder()
                    .setEpoch(target.epoch())
                    .setTopic(target.topic().name())
                    .setGroup(group.name())
                    .setConfig(ConsumerGroupMessages.toProto(group.config()));
            for (int bytes = 0; rest.hasNext() && bytes < OFFSET_BYTES_PER_CALL; ) {
                BackupCut.Offset one = rest.next();
                bytes += Long.BYTES
                        + request.addOffsetsBuilder()
                                .setPartition(one.partition())
                                .setOffset(one.offset())
                                .setMetadata(one.metadata())
                                .build()
                                .getSerializedSize();
            }
            try {
                hasOwn |= call(service -> service.copyOffsets(request.build())).getHasOwnOffsets();
            } catch (HoldfastException e) {
                throw hasCopied ? e.afterFirstSteps() : e;
            }
            hasCopied = true;
        } while (rest.hasNext());
        return !hasOwn;
    }

    /**
     * Adds the scheduled records that a partition lacks. The ids that they have at the source also cancel them here.
     *
     * @param records at most 100, and about 1 MiB unless there is only one
     */
    public void copyScheduled(MirrorStatus target, int partition, List<ScheduledRecord> records) {
        CopyScheduledRequest.Builder request = CopyScheduledRequest.newBuilder()
                .setEpoch(target.epoch())
                .setPartition(CommonMessages.toProto(target.partition(partition)));
        for (ScheduledRecord one : records) {
            ProducerRecord record = one.record();
            RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
            batch.add(new LogRecord(record.timestampMs(), record.key(), record.value(), record.headers()));
            request.addRecordsBuilder()
                    .setScheduleId(one.id())
                    .setBatch(UnsafeByteOperations.unsafeWrap(batch.build()));
        }
        call(service -> service.copyScheduled(request.build()));
    }

    /** The last numbers of producers, for each partition that answers. Empty if another topic has taken the name. */
    public Map<Integer, byte[]> numbers(Topic topic) {
        DescribeMirrorResponse response = call(service -> service.describeMirror(DescribeMirrorRequest.newBuilder()
                .setTopic(topic.name())
                .setWithNumbers(true)
                .build()));
        Map<Integer, byte[]> numbers = new HashMap<>();
        for (int p = 0; p < response.getPartitionsCount(); p++) {
            if (!response.getPartitions(p).hasError()) {
                numbers.put(p, response.getPartitions(p).getNumbers().toByteArray());
            }
        }
        return response.getTopic().getTopicId() == topic.id() ? numbers : Map.of();
    }

    /** Replaces the {@link #numbers} of a partition. A promotion keeps those whose records the log has. */
    public void copyNumbers(MirrorStatus target, int partition, byte[] numbers) {
        call(service -> service.copyNumbers(CopyNumbersRequest.newBuilder()
                .setEpoch(target.epoch())
                .setPartition(CommonMessages.toProto(target.partition(partition)))
                .setNumbers(ByteString.copyFrom(numbers))
                .build()));
    }

    public MessageIdBackups messageIds() {
        return new MessageIdBackups(calls);
    }

    /** Like {@link BackupAdmin#restoreRetained}, but they replace other messages, and count as copies. */
    public int copyRetained(List<byte[]> messages) {
        return new BackupAdmin(calls).restoreRetained(messages, true);
    }

    /**
     * Like {@link BackupAdmin#restoreSessions(List, List)}, but they replace sessions, unless these are connected or have had a later
     * connection.
     */
    public int copySessions(List<byte[]> sessions, List<Long> sourceTopicIds) {
        return new BackupAdmin(calls).restoreSessions(sessions, sourceTopicIds, true);
    }

    /** Removes the records from an offset to the end of a read-only partition. */
    public void discard(MirrorStatus target, int partition, long from, long end) {
        DiscardDivergedRequest request = DiscardDivergedRequest.newBuilder()
                .setEpoch(target.epoch())
                .setPartition(CommonMessages.toProto(target.partition(partition)))
                .setFromOffset(from)
                .setUntilOffset(end)
                .build();
        call(service -> service.discardDiverged(request));
    }

    public void report(Map<Long, MirrorStatus.Progress> byTopicId) {
        for (List<Map.Entry<Long, MirrorStatus.Progress>> some :
                Iterables.partition(byTopicId.entrySet(), REPORTS_PER_CALL)) {
            ReportMirrorsRequest.Builder request = ReportMirrorsRequest.newBuilder();
            some.forEach(one -> request.putTopics(one.getKey(), MirrorMessages.toProto(one.getValue())));
            call(service -> service.reportMirrors(request.build()));
        }
    }

    private <T> T call(Function<MirrorServiceGrpc.MirrorServiceBlockingStub, T> request) {
        return calls.repeat(MirrorServiceGrpc::newBlockingStub, request);
    }
}
