package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.subject.service.HomeOrder;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ReadRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The position of one MQTT session in one topic. It reads from the node's {@link TopicTail}, and from the log only while it is behind that.
 * Only on the thread of the session.
 */
final class TopicCursor implements LogFollower.Source {
    /** Of one read by the API. */
    static final int FILTERS_MAX = 100;

    private final TopicReads logs;
    private final TopicTail tail;
    private final TailReaders.Reader reader;
    private final Executor thread;
    private final Pages pages;
    private final Map<Integer, Long> next = new TreeMap<>();

    /** By partition: the last sleep at the tail, which says how far the session can skip. */
    private final Map<Integer, CompletableFuture<Long>> sleeps = new HashMap<>(2);

    private TopicRow topic;

    /** What takes the messages. */
    interface Pages {
        SessionReadAhead readAhead();

        /** Completes with the messages that the session may get. */
        CompletableFuture<List<LoggedMessage>> permitted(List<LoggedMessage> messages);

        HomeOrder order();

        void take(List<LoggedMessage> messages, PageMemory memory);

        /** Retention has deleted records before the session has read them. */
        void missed(long records);
    }

    TopicCursor(
            TopicRow topic, TopicTail tail, TopicReads logs, TailReaders.Reader reader, Executor thread, Pages pages) {
        this.topic = topic;
        this.tail = tail;
        this.logs = logs;
        this.reader = reader;
        this.thread = thread;
        this.pages = pages;
    }

    /** Whether it knows its offsets. */
    boolean hasBegun() {
        return !next.isEmpty();
    }

    /**
     * The partitions get their first turns in a random order, so that a client with short connections reaches all of them.
     *
     * @param offsets by partition. Further partitions were added later, and begin at their first record
     */
    void begin(List<Long> offsets, LogFollower follower) {
        List<Integer> added = new ArrayList<>();
        for (int partition = next.size(); partition < topic.getAssignmentsCount(); partition++) {
            next.put(partition, partition < offsets.size() ? offsets.get(partition) : 0);
            added.add(partition);
        }
        Collections.shuffle(added);
        added.forEach(partition -> follower.add(this, partition));
    }

    void update(TopicRow now, LogFollower follower) {
        topic = now;
        if (hasBegun()) {
            begin(List.of(), follower);
        }
    }

    /** Moves past the records that have not woken the session. */
    void catchUp() {
        for (int partition : sleeps.keySet()) {
            PartitionTail ofPartition = tail.partition(partition);
            next.merge(partition, ofPartition == null ? 0 : ofPartition.passed(reader), Math::max);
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
        CompletableFuture<Long> sleep = sleeps.remove(partition);
        long from = sleep == null ? offset : Math.max(offset, sleep.getNow(offset));
        next.put(partition, from);
        return read(partition, from).thenCompose(read -> sendable(partition, read.content(), read.memory()));
    }

    private CompletableFuture<LogFollower.Page> sendable(int partition, LogPage read, PageMemory memory) {
        return pages.permitted(read.messages())
                .thenCompose(messages -> inOrder(partition, new LogPage(messages, read.nextOffset(), read.endOffset())))
                .thenApply(page -> new LogFollower.Page(
                        page.nextOffset(),
                        page.endOffset(),
                        page.messages().isEmpty()
                                ? null
                                : () -> {
                                    next.put(partition, page.nextOffset());
                                    pages.take(page.messages(), memory);
                                },
                        memory::closeUnlessSending))
                .whenComplete((page, failure) -> {
                    if (failure != null) {
                        memory.close();
                    }
                });
    }

    /** Ends a page before the first message that must wait for another log. */
    private CompletableFuture<LogPage> inOrder(int partition, LogPage page) {
        List<HomeOrder.Unsent> records = page.messages().stream()
                .map(one -> new HomeOrder.Unsent(one.offset(), one.message().subject(), one.appendMs()))
                .toList();
        return pages.order()
                .sendable(GroupId.ofPartition(topic.getTopicId(), partition), records, page.endOffset())
                .thenApply(count -> {
                    if (count == records.size()) {
                        return page;
                    }
                    long held = records.get(count).offset();
                    return new LogPage(page.messages().subList(0, count), held, held);
                });
    }

    /** Completes on the thread of the session. */
    private CompletableFuture<SessionReadAhead.Page<LogPage>> read(int partition, long offset) {
        long[] version = new long[1];
        CompletableFuture<SessionReadAhead.Page<LogPage>> read = pages.readAhead()
                .read(
                        () -> readOnce(partition, offset, used -> version[0] = used),
                        LogPage::contents,
                        LogPage::shortened);
        return read.isDone()
                ? read
                : read.thenComposeAsync(
                        page -> {
                            if (version[0] >= reader.version()) {
                                return CompletableFuture.completedFuture(page);
                            }
                            // A late read with the old filters would pass over the first messages of a new
                            // subscription.
                            page.memory().close();
                            return read(partition, offset);
                        },
                        thread);
    }

    /** @param validUntil gets the last version of the filters for which the page is complete */
    private CompletableFuture<LogPage> readOnce(int partition, long offset, LongConsumer validUntil) {
        LogPage.Limit limit = pages.readAhead().limit();
        PartitionTail ofPartition = tail.partition(partition);
        LogPage recent = ofPartition == null ? null : ofPartition.read(reader, offset, limit);
        validUntil.accept(recent == null && reader.filters().size() > FILTERS_MAX ? Long.MAX_VALUE : reader.version());
        if (recent != null) {
            return CompletableFuture.completedFuture(recent);
        }
        Set<SubjectFilter> filters = reader.filters();
        ReadRequest.Builder request = TopicReads.request(topic, partition, offset)
                .setRecordsMax(limit.messages())
                .setBytesMax(limit.bytes());
        if (filters.size() <= FILTERS_MAX) {
            filters.forEach(filter -> request.addSubjects(filter.toString()));
        }
        return logs.page(topic, request.build());
    }

    @Override
    public CompletableFuture<Long> earliest(int partition) {
        return logs.reads().earliest(MetadataImage.topicPartition(topic, partition));
    }

    @Override
    public CompletableFuture<Void> readable(int partition, long offset) {
        CompletableFuture<Void> released =
                pages.order().released(GroupId.ofPartition(topic.getTopicId(), partition), offset);
        if (released != null) {
            return released;
        }
        PartitionTail ofPartition = tail.partition(partition);
        CompletableFuture<Long> sleep = ofPartition == null ? null : ofPartition.sleep(reader, offset);
        if (sleep != null) {
            sleeps.put(partition, sleep);
            return sleep.thenAccept(woken -> {});
        }
        return logs.readable(topic, partition, offset);
    }

    @Override
    public void sendDeleted(int partition, long fromOffset, long untilOffset) {
        pages.missed(untilOffset - fromOffset);
    }

    /** Its offsets stay. */
    void stop() {
        catchUp();
        for (int partition : sleeps.keySet()) {
            PartitionTail ofPartition = tail.partition(partition);
            if (ofPartition != null) {
                ofPartition.forget(reader);
            }
        }
    }
}
