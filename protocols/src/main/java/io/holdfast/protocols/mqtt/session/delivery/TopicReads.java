package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.PartitionEnds;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.subject.service.HomeSubjects;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads topics for the MQTT sessions of a node. Callers have checked the permissions. Any thread. */
final class TopicReads {
    static final Start LATEST = Start.newBuilder().setLatest(true).build();

    private final ClusterState state;
    private final HomeReads reads;
    private final PartitionEnds partitionEnds;
    private final Timer timer;

    /** By the id of the topic. Thousands of sessions can subscribe at once. */
    private final Map<Long, SharedCall<List<Long>>> endLookups = new ConcurrentHashMap<>();

    /** Reads in progress. Many sessions can be at the same offset. */
    private final Map<ReadRequest, CompletableFuture<LogPage>> pageReads = new ConcurrentHashMap<>();

    private final Map<ReadRequest, CompletableFuture<Optional<LoggedMessage>>> recordReads = new ConcurrentHashMap<>();

    TopicReads(NodeContext node, ApiCalls api) {
        state = node.state();
        reads = new HomeReads(node, api);
        timer = Timer.of(node.timer(), node.executor());
        partitionEnds = new PartitionEnds(reads, node.executor(), timer);
    }

    HomeReads reads() {
        return reads;
    }

    Timer timer() {
        return timer;
    }

    static ReadRequest.Builder request(TopicRow topic, int partition, long offset) {
        return ReadRequest.newBuilder()
                .setPartition(MetadataImage.topicPartition(topic, partition))
                .setStart(Start.newBuilder().setOffset(offset));
    }

    /** See {@link PartitionEnds#readable}. */
    CompletableFuture<Void> readable(TopicRow topic, int partition, long offset) {
        return partitionEnds.readable(MetadataImage.topicPartition(topic, partition), offset);
    }

    /** By partition, an offset after all records that were acknowledged before the call. None if the topic was deleted. */
    CompletableFuture<List<Long>> ends(long topicId) {
        return endLookups
                .computeIfAbsent(topicId, id -> new SharedCall<>(() -> reads.offsets(id, LATEST)))
                .ask();
    }

    /** By the id of the topic. */
    CompletableFuture<Map<Long, List<Long>>> ends(Collection<TopicRow> topics) {
        return GrpcFutures.all(topics.stream()
                        .map(topic -> ends(topic.getTopicId()).thenApply(ends -> Map.entry(topic.getTopicId(), ends)))
                        .toList())
                .thenApply(all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    /** Where a subscription begins in a topic that it has not followed from the start. Clocks differ, so it is a little earlier. */
    static Start since(long timeMs) {
        return Start.newBuilder()
                .setTime(Headers.timestamp(timeMs - HomeSubjects.CLOCK_MARGIN_MS))
                .build();
    }

    /** The offset after the records that were appended up to a time. */
    CompletableFuture<Long> endAt(TopicRow topic, int partition, long timeMs) {
        Start after = Start.newBuilder().setTime(Headers.timestamp(timeMs + 1)).build();
        return reads.offset(MetadataImage.topicPartition(topic, partition), after);
    }

    /** See {@link HomeReads#follow}. */
    CompletableFuture<LogPage> page(TopicRow topic, ReadRequest request) {
        return once(
                pageReads,
                request,
                () -> reads.follow(request)
                        .thenApply(response -> new LogPage(
                                response.getRecordsList().stream()
                                        .flatMap(record -> message(topic, record).stream())
                                        .filter(message -> !message.isOnlyLive())
                                        .toList(),
                                response.getNextOffset(),
                                response.getHighWatermark())));
    }

    private static <T> CompletableFuture<T> once(
            Map<ReadRequest, CompletableFuture<T>> inProgress,
            ReadRequest request,
            Supplier<CompletableFuture<T>> read) {
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<T> result = inProgress.computeIfAbsent(
                request,
                first -> start.thenCompose(ok -> read.get())
                        .whenComplete((value, failure) -> inProgress.remove(request)));
        start.complete(null);
        return result;
    }

    /** Empty if the log no longer has the record. */
    CompletableFuture<Optional<LoggedMessage>> find(long topicId, int partition, long offset) {
        TopicRow topic = state.image().topic(topicId);
        if (topic == null || partition >= topic.getAssignmentsCount()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // Of the leader: a replica that is behind would not find the record.
        ReadRequest request = request(topic, partition, offset).setRecordsMax(1).build();
        return once(recordReads, request, () -> find(topic, offset, request));
    }

    private CompletableFuture<Optional<LoggedMessage>> find(TopicRow topic, long offset, ReadRequest request) {
        return reads.ofLeader(request).handle((response, failure) -> {
            if (failure == null) {
                return response.getRecordsList().stream()
                        .filter(record -> record.getOffset() == offset)
                        .findFirst()
                        .flatMap(record -> message(topic, record));
            }
            Refusal refusal = Errors.ofRead(failure);
            if (refusal.reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE) {
                return Optional.empty();
            }
            throw refusal;
        });
    }

    /** Empty if the record has no subject. */
    static Optional<LoggedMessage> message(TopicRow topic, StoredRecord record) {
        return Optional.ofNullable(LoggedMessage.subject(topic.getName(), record.getRecord()))
                .map(subject -> LoggedMessage.of(topic, subject, record));
    }

    void forgetDeletedTopics(MetadataImage image) {
        endLookups.keySet().removeIf(id -> image.topic(id) == null);
    }
}
