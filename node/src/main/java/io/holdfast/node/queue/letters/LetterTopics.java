package io.holdfast.node.queue.letters;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.GroupLag;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.v1.DeadLetterRange;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.TrimTopicRequest;
import io.holdfast.v1.TrimTopicResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds, reads and trims dead-letter topics, at their leaders. Any thread; does not block. */
public final class LetterTopics {
    private static final int BYTES_AT_ONCE = 1 << 20;
    private static final Start EARLIEST = Start.newBuilder().setEarliest(true).build();
    private static final Start LATEST = Start.newBuilder().setLatest(true).build();

    private final NodeContext node;
    private final ClusterState state;
    private final LogServices log;
    private final GroupLag lag;

    public LetterTopics(NodeContext node, LogServices log) {
        this.node = node;
        this.state = node.state();
        this.log = log;
        this.lag = new GroupLag(state, node.forwarder());
    }

    /** @param nextOffset where the next read begins; the end of the range after the last one */
    public record Slice(List<StoredDeadLetter> letters, long nextOffset) {}

    /** The topic that gets the dead letters of a group now. */
    public LetterTopic of(String topic, String group) {
        return LetterTopic.of(state.image(), topic, group);
    }

    /** How many dead letters a range has. */
    CompletableFuture<Long> count(RequestContext context, LetterTopic letters, DeadLetterRange range) {
        long offsets = range.getBeforeOffset() - range.getFromOffset();
        Start end = Start.newBuilder().setOffset(range.getBeforeOffset()).build();
        TopicRow topic = find(letters);
        return topic == null || topic.getTopicId() != range.getTopicId()
                ? CompletableFuture.completedFuture(offsets)
                : lag.measure(context, partition(letters, range.getTopicId()), end, false)
                        .thenApply(facts -> Math.max(0, offsets - facts.getSkippedBefore()));
    }

    /** The dead letters that a topic has now. The range has no topic id if there is no such dead-letter topic. */
    public CompletableFuture<DeadLetterRange> range(RequestContext context, LetterTopic letters) {
        CompletableFuture<Void> known = find(letters) != null
                ? CompletableFuture.completedFuture(null)
                : node.metadata().current(context.left()).thenAccept(state::publish); // it may be new
        return known.thenCompose(ok -> {
            TopicRow topic = find(letters);
            return topic == null
                    ? CompletableFuture.completedFuture(DeadLetterRange.getDefaultInstance())
                    : lag.measure(context, partition(letters, topic.getTopicId()), LATEST, true)
                            .thenApply(facts -> DeadLetterRange.newBuilder()
                                    .setTopicId(topic.getTopicId())
                                    .setFromOffset(facts.getLogStartOffset())
                                    .setBeforeOffset(facts.getOffset())
                                    .build());
        });
    }

    private @Nullable TopicRow find(LetterTopic letters) {
        TopicRow topic = state.image().topic(letters.name());
        return topic == null || !letters.isIn(topic) ? null : topic;
    }

    /** Reads about 1 MiB of a range from an offset on. Skips deleted letters and other groups'. Completes on the executor if it has read. */
    public CompletableFuture<Slice> read(
            RequestContext context, LetterTopic letters, DeadLetterRange range, long offset, int lettersMax) {
        long end = range.getBeforeOffset();
        if (offset >= end) {
            return CompletableFuture.completedFuture(new Slice(List.of(), end));
        }
        GroupId group = group(letters, range);
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition(letters, range.getTopicId()))
                .setStart(Start.newBuilder().setOffset(offset))
                .setRecordsMax(lettersMax)
                .setBytesMax(BYTES_AT_ONCE)
                .build();
        return read(context, group, request)
                .exceptionallyCompose(
                        failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                                ? read(
                                        context,
                                        group,
                                        request.toBuilder().setStart(EARLIEST).build())
                                : CompletableFuture.failedFuture(failure))
                .thenApplyAsync(response -> slice(letters, response, offset, end), node.executor());
    }

    private CompletableFuture<ReadResponse> read(RequestContext context, GroupId group, ReadRequest request) {
        return node.forwarder()
                .run(
                        context,
                        group,
                        // One call reads many slices, and must not wait for the memory of its own last one.
                        () -> log.reads().read(context.withAllowance(MemoryGrant.UNLIMITED), group, request),
                        leader -> LogServiceGrpc.newFutureStub(leader).read(request));
    }

    private static Slice slice(LetterTopic letters, ReadResponse response, long offset, long end) {
        if (end > response.getHighWatermark()) {
            throw foreignRange();
        }
        return new Slice(
                response.getRecordsList().stream()
                        .filter(record -> record.getOffset() < end)
                        .map(StoredDeadLetter::new)
                        .filter(letters::has)
                        .toList(),
                Math.min(end, Math.max(offset + 1, response.getNextOffset())));
    }

    /** Deletes the letters before the end of a range. */
    CompletableFuture<Void> trim(RequestContext context, LetterTopic letters, DeadLetterRange range) {
        if (range.getBeforeOffset() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        GroupId group = group(letters, range);
        TrimTopicRequest request = TrimTopicRequest.newBuilder()
                .setPartition(partition(letters, range.getTopicId()))
                .setBeforeOffset(range.getBeforeOffset())
                .build();
        return node.forwarder()
                .run(
                        context,
                        group,
                        () -> log.trims().trim(group, range.getBeforeOffset()),
                        leader -> GrpcFutures.map(
                                TopicServiceGrpc.newFutureStub(leader).trimTopic(request),
                                TrimTopicResponse::getLogStartOffset))
                .thenAccept(start -> {});
    }

    /** Permissions are checked by name, so the id in a range must belong to that name. */
    private GroupId group(LetterTopic letters, DeadLetterRange range) {
        TopicRow topic = state.topic(letters.name());
        if (topic.getTopicId() != range.getTopicId() || !letters.isIn(topic)) {
            throw foreignRange();
        }
        return GroupId.ofPartition(topic.getTopicId(), 0);
    }

    private static Refusal foreignRange() {
        return Refusal.invalid(
                "begin again: the plan or page belongs to another group, or to a dead-letter topic that was deleted or changed");
    }

    private static TopicPartition partition(LetterTopic letters, long topicId) {
        return TopicPartition.newBuilder()
                .setTopic(letters.name())
                .setTopicId(topicId)
                .build();
    }
}
