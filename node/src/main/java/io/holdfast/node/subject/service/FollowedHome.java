package io.holdfast.node.subject.service;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.log.follow.PartitionEnds;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.RequestContext;
import io.holdfast.subject.Subject;
import io.holdfast.v1.MissedRecords;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredAt;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One topic that a subscription follows. One thread at a time. */
final class FollowedHome implements LogFollower.ResponseSource {
    private static final int READ_BYTES = 256 << 10;

    private final HomeSubjects subjects;
    private final Map<Integer, Long> next;
    private final List<String> filters;
    private final HomeReads reads;
    private final PartitionEnds ends;
    private final Supplier<CompletableFuture<Void>> refresh;
    private final SubscribeResponses responses;
    private final HomeOrder order;
    private final Executor inOrder;
    private TopicRow topic;

    /**
     * @param next the part of the position for this topic
     * @param refresh completes when {@code subjects} has all claims that were made before
     */
    FollowedHome(
            TopicRow topic,
            HomeSubjects subjects,
            Map<Integer, Long> next,
            SubscribeCalls.Shared shared,
            Supplier<CompletableFuture<Void>> refresh,
            SubscribeResponses responses,
            HomeOrder order,
            Executor inOrder) {
        this.topic = topic;
        this.subjects = subjects;
        this.next = next;
        this.filters = subjects.toRead();
        this.reads = shared.reads();
        this.ends = shared.ends();
        this.refresh = refresh;
        this.responses = responses;
        this.order = order;
        this.inOrder = inOrder;
    }

    TopicRow topic() {
        return topic;
    }

    HomeSubjects subjects() {
        return subjects;
    }

    void update(TopicRow now) {
        topic = now;
    }

    TopicPartition partition(int partition) {
        return MetadataImage.topicPartition(topic, partition);
    }

    /** The last values before the present offsets. */
    LastValueMerge lastValues() {
        return new LastValueMerge(partition(0), filters, next, reads::lastValues);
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
    public RequestContext nextRequest() {
        return responses.context().withDeadline(RequestContext.DEADLINE_DEFAULT);
    }

    @Override
    public CompletableFuture<ReadResponse> read(RequestContext context, int partition, long offset) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(partition(partition))
                .setStart(Start.newBuilder().setOffset(offset))
                .setBytesMax(READ_BYTES)
                .addAllSubjects(filters)
                .build();
        String name = topic.getName();
        return context.withMemory(READ_BYTES, grant -> reads.follow(request, grant))
                // A record can be here before the claim that let it in.
                .thenCompose(response -> response.getRecordsList().stream().allMatch(record -> isWanted(record, name))
                        ? CompletableFuture.completedFuture(response)
                        : refresh.get().thenApply(ok -> response))
                .thenComposeAsync(response -> sendable(partition, response), inOrder);
    }

    /** Ends a response before the first record that must wait for another log. */
    private CompletableFuture<ReadResponse> sendable(int partition, ReadResponse response) {
        List<HomeOrder.Unsent> records = response.getRecordsList().stream()
                .map(record -> new HomeOrder.Unsent(
                        record.getOffset(),
                        Subject.parse(subject(record, topic.getName())),
                        Headers.millis(record.getAppendTime())))
                .toList();
        return order.sendable(GroupId.ofPartition(topic.getTopicId(), partition), records, response.getHighWatermark())
                .thenApply(count -> {
                    if (count == records.size()) {
                        return response;
                    }
                    long held = records.get(count).offset();
                    return ReadResponse.newBuilder()
                            .addAllRecords(response.getRecordsList().subList(0, count))
                            .setNextOffset(held)
                            .setHighWatermark(held)
                            .build();
                });
    }

    private boolean isWanted(StoredRecord record, String topicName) {
        return subjects.has(Subject.parse(subject(record, topicName)), Headers.millis(record.getAppendTime()));
    }

    @Override
    public CompletableFuture<Long> earliest(int partition) {
        return reads.earliest(partition(partition));
    }

    @Override
    public CompletableFuture<Void> readable(int partition, long offset) {
        CompletableFuture<Void> released = order.released(GroupId.ofPartition(topic.getTopicId(), partition), offset);
        if (released != null) {
            return released;
        }
        return ends.readable(partition(partition), offset);
    }

    @Override
    public void send(int partition, ReadResponse response) {
        long reached = response.getNextOffset();
        for (StoredRecord record : response.getRecordsList()) {
            if (responses.isFull()) { // the positions can be much longer than the records
                reached = record.getOffset();
                break;
            }
            next.put(partition, record.getOffset() + 1);
            add(record, false);
        }
        next.put(partition, reached);
        if (responses.next().getMessagesCount() > 0) {
            responses.send();
        }
    }

    /** Adds a record to the next response, if it is for this subscriber. */
    void add(StoredRecord record, boolean isLastValue) {
        if (isWanted(record, topic.getName())) {
            responses.add(SubjectMessage.newBuilder()
                    .setRecord(record.getRecord().toBuilder().setSubject(subject(record, topic.getName())))
                    .setStored(StoredAt.newBuilder()
                            .setTopic(topic.getName())
                            .setPartition(record.getPartition())
                            .setOffset(record.getOffset())
                            .setAppendTime(record.getAppendTime()))
                    .setLastValue(isLastValue));
        }
    }

    /** Of a record that a filter has found. */
    static String subject(StoredRecord record, String topic) {
        String own = record.getRecord().getSubject();
        return own.isEmpty() ? topic : own;
    }

    @Override
    public void sendDeleted(int partition, long fromOffset, long untilOffset) {
        responses
                .next()
                .addMissed(MissedRecords.newBuilder()
                        .setPartition(partition(partition))
                        .setFromOffset(fromOffset)
                        .setUntilOffset(untilOffset));
        responses.send();
    }
}
