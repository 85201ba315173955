package io.holdfast.node.queue;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.DeadLetterSource;
import io.holdfast.consensus.queue.DeadLetterSource.DeadLetter;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.DrainingGroupRow;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.UserIdRules;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Sequence;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the dead records of partitions that this node leads to the dead-letter topics of their groups, exactly once. The partition writes
 * them with its own producer id, and the dead record's number as the sequence. After a change of leader, the new leader continues with the
 * oldest record that is not known to be in the topic. If it is there already, the topic detects the duplicate. All letters go to the first
 * partition of the topic, because sequences count per partition. Records for an exchange go through {@link DeadLetterExchangeSender}. Any thread.
 */
final class DeadLetterMover {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterMover.class);
    private static final int LETTERS_MAX = 500;

    /** About the heap for the objects and the added headers of a letter. */
    private static final int LETTER_BYTES = 1 << 10;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final ClusterState state;
    private final boolean isSecured;
    private final DeadLetterWriter writer;
    private final DeadLetterExchangeSender routed;
    private final QueueMetrics metrics;
    private final Retry retry;
    /** No move waits for it, because it would keep its records in memory. */
    private final MemoryShare memory;
    /** Moves in progress, also between their attempts. */
    private final Set<Move> moving = ConcurrentHashMap.newKeySet();

    private record Move(GroupId partition, long queueGroupId) {}

    DeadLetterMover(
            ClusterState state,
            boolean isSecured,
            MemoryShare memory,
            DeadLetterWriter writer,
            DeadLetterExchangeSender routed,
            QueueMetrics metrics,
            Timer timer) {
        this.routed = routed;
        this.state = state;
        this.isSecured = isSecured;
        this.writer = writer;
        this.metrics = metrics;
        this.memory = memory;
        this.retry = Retry.every(RETRY_AFTER, timer);
    }

    /** Starts to move the dead records of a partition, in the background. */
    void move(PartitionReplica replica) {
        GroupId partition = replica.group().group();
        for (long queueGroupId : replica.queues().coordinator().deadLetters().groups()) {
            Move move = new Move(partition, queueGroupId);
            GroupRow group = group(state.image(), queueGroupId);
            if (group != null && moving.add(move)) {
                AtomicBoolean hasFailed = new AtomicBoolean();
                retry.run(() -> moveSome(replica, queueGroupId), failure -> {
                            failed(move, group, failure, !hasFailed.getAndSet(true));
                            return true;
                        })
                        .thenAccept(hasMoved -> {
                            moving.remove(move);
                            if (hasMoved) {
                                move(replica);
                            }
                        });
            }
        }
    }

    private static @Nullable GroupRow group(MetadataImage image, long groupId) {
        DrainingGroupRow deleted = image.draining().get(groupId);
        return deleted == null ? image.groups().get(groupId) : deleted.getGroup();
    }

    /** Letters can wait for hours, so only the first failure in a row is logged. */
    private void failed(Move move, GroupRow group, Throwable failure, boolean isFirst) {
        metrics.deadFailures.inc();
        if (isFirst) {
            LOG.info(
                    "cannot move the dead letters of group {} of {}/{} (topic id {}) yet: {}",
                    group.getName(),
                    group.getTopic(),
                    move.partition.partition(),
                    group.getTopicId(),
                    failure.getMessage());
        }
    }

    /** Completes with whether it has moved any records. */
    private CompletableFuture<Boolean> moveSome(PartitionReplica replica, long id) {
        GroupRow group = group(state.image(), id);
        if (group == null
                || Mirrors.pauses(state.image(), group)
                || !replica.isOpen()
                || !replica.queues().coordinator().isActive()) {
            return CompletableFuture.completedFuture(false);
        }
        DeadLetterSource source = replica.queues().coordinator().deadLetters();
        return switch (source.next(id)) {
            case NONE -> CompletableFuture.completedFuture(false);
            case TOPIC -> moveToTopic(replica, source, group);
            case EXCHANGE ->
                source.oldestRouted(id, LETTERS_MAX).thenCompose(letters -> routed.send(replica, group, letters));
        };
    }

    private CompletableFuture<Boolean> moveToTopic(PartitionReplica replica, DeadLetterSource source, GroupRow group) {
        MetadataImage image = state.image();
        GroupRow current = group(image, group.getGroupId());
        if (current == null) {
            return CompletableFuture.completedFuture(false);
        }
        return writer.topic(image, current)
                .thenCompose(
                        topic -> source.oldest(group.getGroupId(), topic.getTopicId(), image.nextTopicId(), LETTERS_MAX)
                                .thenCompose(letters -> letters.isEmpty()
                                        ? CompletableFuture.completedFuture(false)
                                        : moveWithinMemory(replica, group, topic, letters)));
    }

    private CompletableFuture<Boolean> moveWithinMemory(
            PartitionReplica replica, GroupRow group, TopicRow topic, List<DeadLetter> read) {
        List<DeadLetter> letters =
                read.stream().takeWhile(letter -> memory.tryTake(bytes(letter))).toList();
        if (letters.isEmpty()) {
            throw Refusal.of(ErrorReason.ERROR_REASON_OVERLOADED, "too many dead letters are on their way");
        }
        long bytes = letters.stream().mapToLong(DeadLetterMover::bytes).sum();
        long first = letters.get(0).dead().getNumber();
        return appendSome(replica, group, topic, letters)
                .whenComplete((next, failure) -> memory.release(bytes))
                .thenCompose(next -> {
                    metrics.deadMoved.inc(next - first);
                    return replica.queues().coordinator().deadLetters().moved(group.getGroupId(), next);
                })
                .thenApply(ok -> true);
    }

    private static long bytes(DeadLetter letter) {
        LogRecord content = letter.content();
        return LETTER_BYTES + (content == null ? 0 : content.sizeInBytes());
    }

    /** Tries again with fewer letters if the topic is full, because a group of that topic may have no room for so many, ever. */
    private CompletableFuture<Long> appendSome(
            PartitionReplica replica, GroupRow group, TopicRow topic, List<DeadLetter> letters) {
        return CompletableFuture.completedFuture(letters)
                .thenCompose(all -> append(replica, group, topic, all))
                .exceptionallyCompose(failure ->
                        letters.size() > 1 && Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_TOPIC_FULL
                                ? appendSome(replica, group, topic, letters.subList(0, letters.size() / 2))
                                : CompletableFuture.failedFuture(failure));
    }

    /** Appends as many dead letters as fit into one batch. Completes with the number after the last one. */
    private CompletableFuture<Long> append(
            PartitionReplica replica, GroupRow group, TopicRow topic, List<DeadLetter> letters) {
        int partition = replica.group().group().partition();
        DeadLetterBatch builder = writer.newBatch();
        long next = letters.get(0).dead().getNumber();
        MetadataImage image = state.image();
        boolean trustsUserId = isSecured && image.namespaces().isQueue(topic.getName());
        for (DeadLetter letter : letters) {
            LogRecord record = record(letter, group, partition);
            if (!builder.add(trustsUserId ? UserIdRules.movedFrom(image, group.getTopic(), record) : record)) {
                break;
            }
            next = letter.dead().getNumber() + 1;
        }
        Sequence place = Sequence.newBuilder()
                .setProducerId(ProducerIdSpace.deadLetters(group.getGroupId(), partition))
                .setEpoch(letters.get(0).epoch())
                .setFirstSequence(letters.get(0).sequence())
                .setMayResume(true) // a recovered topic can lack earlier letters
                .build();
        long after = next;
        return writer.append(topic, builder.build(), place).thenApply(ok -> after);
    }

    static LogRecord record(DeadLetter letter, GroupRow group, int partition) {
        DeadRecord dead = letter.dead();
        LogRecord content = letter.content();
        List<RecordHeader> headers = content == null ? new ArrayList<>() : ownHeaders(content);
        header(headers, "topic", group.getTopic());
        header(headers, "partition", Integer.toString(partition));
        header(headers, "offset", Long.toString(dead.getOffset()));
        header(headers, "group", group.getName());
        header(headers, "number", Long.toString(dead.getNumber()));
        header(headers, "reason", dead.getReason());
        header(headers, "deliveries", Integer.toString(dead.getDelivered()));
        header(headers, "failures", Integer.toString(dead.getFailed()));
        header(
                headers,
                "first-failure",
                Instant.ofEpochMilli(dead.getFirstFailureMs()).toString());
        header(
                headers,
                "last-failure",
                Instant.ofEpochMilli(dead.getLastFailureMs()).toString());
        header(headers, "member", dead.getMember());
        if (content == null) {
            header(headers, "content", "trimmed before it could be moved");
            return new LogRecord(dead.getLastFailureMs(), null, null, headers);
        }
        header(headers, "append-time", Instant.ofEpochMilli(letter.appendMs()).toString());
        return new LogRecord(content.timestampMs(), content.key(), content.value(), headers);
    }

    /** The headers that a letter takes over from its record. The caller may add more. */
    static List<RecordHeader> ownHeaders(LogRecord content) {
        return content.headers().stream()
                .filter(header -> !header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX))
                .map(header -> header.name().equals(HeaderNames.TTL_MS)
                        ? new RecordHeader(HeaderNames.DEAD_LETTER_TTL_MS, header.value())
                        : header)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** A dead letter without the record's content, because the record is so large that the additional headers do not fit. */
    static LogRecord withoutContent(LogRecord record) {
        List<RecordHeader> headers = new ArrayList<>(record.headers());
        headers.removeIf(header -> !header.name().startsWith(HeaderNames.DEAD_LETTER_PREFIX));
        Subject subject = RecordSubjects.subject(record.headers());
        if (subject != null) {
            RecordSubjects.set(headers, HeaderNames.SUBJECT, subject);
        }
        header(headers, "content", "too large to be copied: read it from its original topic");
        return new LogRecord(record.timestampMs(), null, null, headers);
    }

    static void header(List<RecordHeader> headers, String name, String value) {
        headers.add(new RecordHeader(HeaderNames.DEAD_LETTER_PREFIX + name, value.getBytes(StandardCharsets.UTF_8)));
    }
}
