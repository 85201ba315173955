package io.holdfast.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend.Ids;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.internal.v1.NodeProducerServiceGrpc;
import io.holdfast.internal.v1.PublishEncodedRequest;
import io.holdfast.internal.v1.PublishEncodedResponse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.WallClock;
import io.holdfast.subject.PlacingKey;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TransactionRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes single records: chooses their partitions, forwards them to the leaders, and creates batches for partitions that this node
 * leads. It encodes the node's own records before it forwards them. Any thread.
 */
public final class RecordPublisher {
    /** Delay before a retry after keys have moved to another partition. */
    private static final Executor LATER = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private static final int LARGE_AT_ONCE = 2;
    /** How long a partition without a dedup window knows the id of a send. */
    static final Duration SEND_IDS_WINDOW = Duration.ofMinutes(15);

    private final NodeContext node;
    private final AppendValidator appends;
    private final TransactionalBatches publisher;
    private final ProducerAccess producers;
    private final LargeMessageLimiter large;
    private final ConnectionFence fence = new ConnectionFence();

    RecordPublisher(NodeContext node, AppendValidator appends, TransactionalBatches publisher) {
        this.node = node;
        this.appends = appends;
        this.publisher = publisher;
        this.producers = new ProducerAccess(node.access());
        this.large = new LargeMessageLimiter(
                appends.limits().batchBytesMax(),
                LARGE_AT_ONCE,
                appends.limits().nodeBytesInFlightMax(),
                node.memory().share(MemoryUse.REQUESTS),
                node.executor());
    }

    /** The call Publish. It checks no permission on the topic, and may also throw its refusal. */
    public CompletableFuture<PublishResponse> publish(RequestContext context, PublishRequest request) {
        if (request.getRecordsCount() == 0) {
            throw Refusal.invalid("send at least one record");
        }
        TopicRow topic = node.state().topic(request.getTopic(), request.getTopicId());
        Sequences.checkNumbers(sequence(request), request.getRecordsCount());
        if (request.hasExpectedSubjectOffset()) {
            return publish(context, withConditionHeader(topic, request));
        }
        if (request.hasPartition()) {
            return publishTo(context, group(request), request);
        }
        if (request.hasSequence() || request.hasExpectedOffset() || request.hasKeysVersion()) {
            throw Refusal.invalid(
                    "set the partition: a sequence, expected offset or keys version applies to one partition");
        }
        return publishByKey(context, topic, request, context.deadlineNanos());
    }

    private static PublishRequest withConditionHeader(TopicRow topic, PublishRequest request) {
        StreamReads.partitionOf(topic);
        if (request.getRecordsCount() > 1 || request.getExpectedSubjectOffset() < -1) {
            throw Refusal.invalid("send one record with an expected_subject_offset of -1 or more");
        }
        PublishRequest.Builder changed = request.toBuilder().clearExpectedSubjectOffset();
        changed.getRecordsBuilder(0)
                .addHeadersBuilder(0)
                .setName(HeaderNames.EXPECTED_SUBJECT_OFFSET)
                .setValue(ByteString.copyFromUtf8(Long.toString(request.getExpectedSubjectOffset())));
        return changed.build();
    }

    private CompletableFuture<PublishResponse> publishByKey(
            RequestContext context, TopicRow topic, PublishRequest request, long deadlineNanos) {
        TopicKeys keys = TopicKeys.of(topic);
        int keyless = keys.partition(ThreadLocalRandom.current().nextLong(1L << 32));
        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        for (int i = 0; i < request.getRecordsCount(); i++) {
            Record record = request.getRecords(i);
            byte[] key = placingKey(record);
            int partition = key == null ? keyless : keys.partition(key);
            byPartition.computeIfAbsent(partition, p -> new ArrayList<>()).add(i);
        }
        if (byPartition.size() == 1) {
            return publishPart(
                            context, topic, byPartition.keySet().iterator().next(), request.toBuilder(), deadlineNanos)
                    .thenApply(response -> response(response.getHeader().getSessionToken(), response.getResultsList()));
        }
        PublishResult[] results = new PublishResult[request.getRecordsCount()];
        List<CompletableFuture<ByteString>> parts = new ArrayList<>();
        byPartition.forEach((partition, positions) -> {
            PublishRequest.Builder part = request.toBuilder().clearRecords();
            positions.forEach(i -> part.addRecords(request.getRecords(i)));
            parts.add(publishPart(context, topic, partition, part, deadlineNanos)
                    .handle((response, failure) -> {
                        for (int i = 0; i < positions.size(); i++) {
                            results[positions.get(i)] =
                                    failure == null ? response.getResults(i) : failed(partition, failure);
                        }
                        return failure == null ? response.getHeader().getSessionToken() : ByteString.EMPTY;
                    }));
        });
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).thenApply(ok -> {
            ByteString token = ByteString.EMPTY;
            for (CompletableFuture<ByteString> part : parts) {
                // Tokens are lists of partitions, and the parts have different partitions.
                token = token.concat(part.join());
            }
            return response(token, List.of(results));
        });
    }

    private CompletableFuture<PublishResponse> publishPart(
            RequestContext context, TopicRow topic, int partition, PublishRequest.Builder records, long deadlineNanos) {
        if (TopicKeys.hasRanges(topic)) {
            records.setKeysVersion(topic.getAssignments(partition).getKeysVersion());
        }
        PublishRequest part = records.setPartition(partition).build();
        GroupId group = node.state().group(node.state().topic(topic.getName(), topic.getTopicId()), partition);
        return retryIfKeysMoved(context, part, publishTo(context, group, part), deadlineNanos);
    }

    /** What chooses the partition of a record; null if any partition can have it. */
    public static byte @Nullable [] placingKey(Record record) {
        return PlacingKey.of(
                record.hasKey() ? record.getKey().toByteArray() : null,
                () -> RecordConversion.subject(record),
                () -> record.getMessageId().isEmpty()
                        ? null
                        : record.getMessageId().getBytes(UTF_8));
    }

    /** If keys have moved to another partition, chooses the partition again when this node knows the new one. */
    private CompletableFuture<PublishResponse> retryIfKeysMoved(
            RequestContext context,
            PublishRequest part,
            CompletableFuture<PublishResponse> answer,
            long deadlineNanos) {
        return answer.handle((response, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(response);
                    }
                    boolean moved = Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_KEYS_MOVED;
                    if (!moved || System.nanoTime() - deadlineNanos > 0) {
                        return CompletableFuture.<PublishResponse>failedFuture(failure);
                    }
                    PublishRequest again =
                            part.toBuilder().clearPartition().clearKeysVersion().build();
                    return CompletableFuture.supplyAsync(
                                    () -> publishByKey(
                                            context,
                                            node.state().topic(part.getTopic(), part.getTopicId()),
                                            again,
                                            deadlineNanos),
                                    LATER)
                            .thenCompose(next -> next);
                })
                .thenCompose(next -> next);
    }

    private CompletableFuture<PublishResponse> publishTo(
            RequestContext context, GroupId group, PublishRequest request) {
        return node.forwarder()
                .runBundled(
                        context,
                        group,
                        () -> publishInTurn(context, group, request),
                        LogServiceGrpc.getPublishMethod(),
                        () -> request);
    }

    private CompletableFuture<PublishResponse> publishInTurn(
            RequestContext context, GroupId group, PublishRequest request) {
        appends.leader(group);
        return large.run(request.getSerializedSize(), () -> publishHere(context, group, request));
    }

    /** Creates a batch of each series of records that are all scheduled or all not scheduled. */
    private CompletableFuture<PublishResponse> publishHere(
            RequestContext context, GroupId group, PublishRequest request) {
        Sequence sequence = sequence(request);
        Terms terms = terms(context, request);
        long nowMs = WallClock.millis();
        List<Record> records = request.getRecordsList();
        List<LogRecord> logRecords = records.stream()
                .map(record -> checked(context, group, record, nowMs))
                .toList();
        if (terms.expectedOffset() != null && records.stream().anyMatch(RecordConversion::isScheduled)) {
            throw Refusal.invalid("remove the expected offset: a scheduled record has no offset yet");
        }
        TransactionRef transaction = transaction(request);
        if (transaction != null && records.stream().anyMatch(RecordConversion::isScheduled)) {
            publisher.checkMaySchedule(context);
        }
        List<CompletableFuture<PublishResponse>> parts = new ArrayList<>();
        int from = 0;
        while (from < records.size()) {
            int until = from + 1;
            while (until < records.size()
                    && RecordConversion.isScheduled(records.get(from))
                            == RecordConversion.isScheduled(records.get(until))) {
                until++;
            }
            List<LogRecord> part = logRecords.subList(from, until);
            boolean scheduled = RecordConversion.isScheduled(records.get(from));
            Sequence first = Sequences.part(sequence, from, part.size());
            ByteBuffer batch = encode(part, bytesMax(part), first, transaction);
            CompletableFuture<PublishResponse> answer =
                    store(context, transaction, group, batch, scheduled, first, terms);
            parts.add(
                    records.size() == part.size()
                            ? answer
                            : answer.exceptionally(failure -> response(
                                    ByteString.EMPTY,
                                    part.stream()
                                            .map(record -> failed(group.partition(), failure))
                                            .toList())));
            from = until;
        }
        return GrpcFutures.all(parts).thenApply(all -> {
            List<PublishResult> results = new ArrayList<>();
            ByteString token = ByteString.EMPTY;
            for (PublishResponse part : all) {
                results.addAll(part.getResultsList());
                token = token.concat(part.getHeader().getSessionToken());
            }
            return response(token, results);
        });
    }

    /** Whether {@link #publishOwn} of a small batch without due times would not block: it goes to another node, or only into a queue. */
    public boolean publishesWithoutBlocking(TopicRow topic, int partition) {
        ClusterState state = node.state();
        int leader = state.leader(MetadataImage.group(topic, partition));
        return leader == state.nodeId() ? BatchWriter.appendsWithoutBlocking(state, topic, partition) : leader != 0;
    }

    /** Completes with a result for each record. It checks no permissions, and may also throw its refusal. */
    public CompletableFuture<List<PublishResult>> publishOwn(RequestContext context, NodeBatch batch) {
        PublishRequest header = batch.header();
        int bytes = bytesMax(batch.records());
        if (large.isLarge(bytes) && batch.sendIds().isEmpty()) {
            // Not every leader lets a large encoded batch wait for its turn.
            return publish(context, batch.toRequest()).thenApply(PublishResponse::getResultsList);
        }
        GroupId group = group(header);
        Supplier<List<ConnectionEpoch>> connections = batch.connections();
        // Each attempt encodes, so that a batch that waits for a leader takes no further memory.
        Supplier<ByteBuffer> encoded = () -> encode(batch.records(), bytes, sequence(header), transaction(header));
        return node.forwarder()
                .runBundled(
                        context,
                        group,
                        () -> storeEncoded(
                                context,
                                group,
                                header,
                                bytes,
                                encoded,
                                batch.isScheduled(),
                                batch.sendIds(),
                                connections.get()),
                        NodeProducerServiceGrpc.getPublishEncodedMethod(),
                        () -> PublishEncodedRequest.newBuilder()
                                .setHeader(header)
                                .setBatch(UnsafeByteOperations.unsafeWrap(encoded.get()))
                                .setScheduled(batch.isScheduled())
                                .setSendIds(MessageId.join(batch.sendIds()))
                                .addAllConnections(connections.get())
                                .build())
                .thenApply(PublishEncodedResponse::getResultsList);
    }

    /** Whether {@link #publishEncoded} would not block. */
    boolean isQuick(PublishEncodedRequest request) {
        PublishRequest header = request.getHeader();
        TopicRow topic = node.state().image().topic(header.getTopicId());
        return topic != null
                && !request.getScheduled()
                && !header.hasTransaction()
                && request.getSendIds().isEmpty()
                && BatchWriter.isQuick(request.getBatch().asReadOnlyByteBuffer())
                && BatchWriter.appendsWithoutBlocking(node.state(), topic, header.getPartition());
    }

    /** Answers the {@link #publishOwn} of another node. */
    CompletableFuture<PublishEncodedResponse> publishEncoded(RequestContext context, PublishEncodedRequest request) {
        PublishRequest header = request.getHeader();
        return storeEncoded(
                context,
                group(header),
                header,
                request.getBatch().size(),
                request.getBatch()::asReadOnlyByteBuffer,
                request.getScheduled(),
                MessageId.split(request.getSendIds()),
                request.getConnectionsList());
    }

    private GroupId group(PublishRequest header) {
        TopicRow topic = node.state().topic(header.getTopic(), header.getTopicId());
        if (header.hasKeysVersion()) {
            TopicKeys.checkChosenByRange(topic);
        }
        return node.state().group(topic, header.getPartition());
    }

    /** {@link BatchCheck} checks the size of each record. */
    private CompletableFuture<PublishEncodedResponse> storeEncoded(
            RequestContext context,
            GroupId group,
            PublishRequest header,
            int bytes,
            Supplier<ByteBuffer> batch,
            boolean scheduled,
            List<MessageId> sendIds,
            List<ConnectionEpoch> connections) {
        appends.leader(group);
        Terms asked = terms(context, header)
                .withAdmitted(large.isLarge(bytes))
                .withIds(sendIds.isEmpty() ? null : new Ids(sendIds, SEND_IDS_WINDOW.toMillis()));
        return large.run(
                        bytes,
                        () -> fence.append(
                                connections,
                                asked,
                                terms -> store(
                                        context,
                                        transaction(header),
                                        group,
                                        batch.get(),
                                        scheduled,
                                        sequence(header),
                                        terms)))
                .thenApply(stored -> PublishEncodedResponse.newBuilder()
                        .addAllResults(stored.getResultsList())
                        .build());
    }

    private Terms terms(RequestContext context, PublishRequest request) {
        return Terms.NONE
                .withAdmitted(large.isLarge(request.getSerializedSize()))
                .withUser(producers.check(context, sequence(request)))
                .withSkipLive(request.getSkipLive())
                .withExpectedOffset(request.hasExpectedOffset() ? request.getExpectedOffset() : null)
                .withKeysVersion(request.hasKeysVersion() ? request.getKeysVersion() : null);
    }

    private static @Nullable Sequence sequence(PublishRequest request) {
        return request.hasSequence() ? request.getSequence() : null;
    }

    private static @Nullable TransactionRef transaction(PublishRequest request) {
        return request.hasTransaction() ? request.getTransaction() : null;
    }

    private LogRecord checked(RequestContext context, GroupId group, Record record, long nowMs) {
        LogRecord log = RecordConversion.toLog(record, nowMs);
        appends.checkRecordSize(group, context.principal(), log.sizeInBytes());
        return log;
    }

    private static int bytesMax(List<LogRecord> records) {
        int bytes = RecordBatch.HEADER_BYTES;
        for (LogRecord record : records) {
            bytes += RecordBatchBuilder.sizeInBytesMax(record);
        }
        return bytes;
    }

    private static ByteBuffer encode(
            List<LogRecord> records, int bytes, @Nullable Sequence sequence, @Nullable TransactionRef transaction) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, bytes);
        if (sequence != null) {
            builder.producer(sequence.getProducerId(), sequence.getEpoch(), sequence.getFirstSequence());
        } else if (transaction != null) { // a restore to a time recognizes transactions by these fields
            builder.producer(transaction.getProducerId(), transaction.getEpoch(), 0);
        }
        records.forEach(builder::add);
        return builder.build();
    }

    private CompletableFuture<PublishResponse> store(
            RequestContext context,
            @Nullable TransactionRef transaction,
            GroupId group,
            ByteBuffer batch,
            boolean scheduled,
            @Nullable Sequence sequence,
            Terms terms) {
        int count = new RecordBatch(batch).recordCount();
        return publisher
                .take(context, transaction, group, batch, sequence, terms, scheduled)
                .thenApply(taken -> {
                    List<PublishResult> singles = taken.singles();
                    return response(
                            Headers.token(ByteString.EMPTY, group, taken.last().highWatermark()),
                            singles == null ? inARow(group, count, taken.last()) : singles);
                });
    }

    private static List<PublishResult> inARow(GroupId group, int count, AppendResult result) {
        List<PublishResult> results = new ArrayList<>(count);
        Timestamp appendTime = Headers.timestamp(result.appendTimeMs());
        for (int i = 0; i < count; i++) {
            PublishResult.Builder one = PublishResult.newBuilder()
                    .setPartition(group.partition())
                    .setDuplicate(result.duplicate() || i < result.alreadyStored())
                    .setAppendTime(appendTime);
            if (!result.offsetUnknown() && i >= result.alreadyStored()) {
                one.setOffset(result.firstOffset() + i - result.alreadyStored());
            }
            results.add(one.build());
        }
        return results;
    }

    private static PublishResult failed(int partition, Throwable failure) {
        return PublishResult.newBuilder()
                .setPartition(partition)
                .setError(Errors.item(failure))
                .build();
    }

    private PublishResponse response(ByteString token, List<PublishResult> results) {
        return PublishResponse.newBuilder()
                .setHeader(node.headers().header().setSessionToken(token))
                .addAllResults(results)
                .build();
    }
}
