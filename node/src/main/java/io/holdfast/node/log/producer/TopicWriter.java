package io.holdfast.node.log.producer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.log.NodeBatch;
import io.holdfast.node.request.Errors;
import io.holdfast.node.task.EventLoop;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of all sessions of this node in one topic. Each partition has one batch in flight, while the next one fills. When
 * keys move to other partitions, the writer waits for all batches in flight and places the waiting messages again, so that a key keeps its
 * order. In memory only; any thread.
 *
 * <p>A step that cannot block stays on the publisher's event loop, or on the thread that has the result. The pool takes the others.
 */
final class TopicWriter {
    private static final int QUICK_RESULTS_MAX = 16;

    private final Resources resources;
    /** Guarded by this object, like all that follows. A partition has a line while it has messages. */
    private final Map<Integer, PartitionWriteQueue> lines = new HashMap<>();
    /** The row by whose keys the messages are in their lines. */
    private TopicRow topic;

    private TopicKeys keys;
    /** Queues that have a batch in flight, or are about to take one. The others wait until the messages are placed again. */
    private int working;

    /**
     * What the writers of a node share.
     *
     * @param topics the current row of a topic; null if it was deleted
     */
    record Resources(
            LongFunction<@Nullable TopicRow> topics, Sender sender, Limits limits, Executor executor, Timer timer) {
        Resources with(Sender other) {
            return new Resources(topics, other, limits, executor, timer);
        }
    }

    /** See {@link NodeBatchSender#send}. */
    interface Sender {
        CompletableFuture<List<PublishResult>> send(NodeBatch batch);

        /** Whether a small batch without due times would be sent without blocking. */
        default boolean isQuick(TopicRow topic, int partition) {
            return false;
        }
    }

    TopicWriter(TopicRow topic, Resources resources) {
        this.resources = resources;
        this.topic = topic;
        this.keys = TopicKeys.of(topic);
    }

    /** @param messages for one partition */
    void add(PendingRecord... messages) {
        PartitionWriteQueue fresh;
        synchronized (this) {
            fresh = place(messages[0]);
            for (int i = 1; i < messages.length; i++) {
                place(messages[i]);
            }
        }
        if (fresh != null) {
            start(fresh);
        }
    }

    /** Returns the line if it is new. The caller must start it. */
    private @Nullable PartitionWriteQueue place(PendingRecord message) {
        int partition = partition(message);
        PartitionWriteQueue known = lines.get(partition);
        if (known != null) {
            known.add(message);
            return null;
        }
        PartitionWriteQueue line = new PartitionWriteQueue(partition);
        line.add(message);
        lines.put(partition, line);
        working++;
        return line;
    }

    private int partition(PendingRecord message) {
        PendingRecord.Placement chosen = message.placement();
        if (chosen != null) {
            return chosen.partition();
        }
        return topic.getAssignmentsCount() == 1 ? 0 : keys.partition(message.key());
    }

    private void start(PartitionWriteQueue line) {
        if (!EventLoop.tryExecute(() -> nextWithoutBlocking(line))) {
            resources.executor.execute(() -> next(line, resources.timer.nanoTime()));
        }
    }

    private void nextWithoutBlocking(PartitionWriteQueue line) {
        long now = resources.timer.nanoTime();
        TopicRow row = rowIfWaiting(line);
        boolean isSenderQuick =
                row != null && resources.sender.isQuick(row, line.partition); // takes locks of the replica
        if (!next(line, now, () -> isSenderQuick && line.isQuick())) {
            ThreadPools.tryExecute(resources.executor, () -> next(line, now));
        }
    }

    private synchronized @Nullable TopicRow rowIfWaiting(PartitionWriteQueue line) {
        return line.isEmpty() ? null : resources.topics.apply(topic.getTopicId());
    }

    /** @param sinceNanos when the line last had a result for a message */
    private void next(PartitionWriteQueue line, long sinceNanos) {
        next(line, sinceNanos, () -> true);
    }

    /** Returns false, and takes no message, if this thread may not send the messages that wait. */
    private boolean next(PartitionWriteQueue line, long sinceNanos, BooleanSupplier maySend) {
        List<PendingRecord> batch = List.of();
        List<PartitionWriteQueue> fresh = List.of();
        TopicRow row;
        synchronized (this) {
            TopicRow now = resources.topics.apply(topic.getTopicId());
            if (now != null && hasSameKeys(now)) {
                topic = now;
            }
            row = topic;
            if (!line.isEmpty() && (now == null || now == row)) {
                if (!maySend.getAsBoolean()) {
                    return false;
                }
                batch = line.takeBatch(MessageLimits.of(row.getConfig(), resources.limits));
            } else {
                fresh = stop(line, now == null ? row : now);
            }
        }
        fresh.forEach(this::start);
        if (batch.stream().anyMatch(message -> message.interruption() != null)) {
            List<PendingRecord> taken = batch;
            ThreadPools.tryExecute(resources.executor, () -> sendUninterrupted(line, row, taken, sinceNanos));
        } else if (!batch.isEmpty()) {
            send(line, row, batch, sinceNanos);
        }
        return true;
    }

    /** Fails the messages that would overtake a refused one of their publisher. */
    private void sendUninterrupted(PartitionWriteQueue line, TopicRow row, List<PendingRecord> batch, long sinceNanos) {
        List<PendingRecord> others = new ArrayList<>();
        for (PendingRecord message : batch) {
            Refusal earlier = message.interruption();
            if (earlier == null) {
                others.add(message);
            } else {
                message.fail(Errors.item(earlier));
            }
        }
        if (others.isEmpty()) {
            next(line, sinceNanos);
        } else {
            send(line, row, others, sinceNanos);
        }
    }

    private boolean hasSameKeys(TopicRow other) {
        if (other == topic) {
            return true;
        }
        boolean same = other.getAssignmentsCount() == topic.getAssignmentsCount()
                && TopicKeys.hasRanges(other) == TopicKeys.hasRanges(topic);
        for (int p = 0; same && p < topic.getAssignmentsCount(); p++) {
            PartitionAssignment ours = topic.getAssignments(p);
            PartitionAssignment theirs = other.getAssignments(p);
            same = ours.getKeysVersion() == theirs.getKeysVersion()
                    && TopicKeys.isSplitting(ours) == TopicKeys.isSplitting(theirs);
        }
        return same;
    }

    /** Takes a line out of work. The last one places the messages that still wait, and returns their lines. */
    private List<PartitionWriteQueue> stop(PartitionWriteQueue line, TopicRow now) {
        if (line.isEmpty()) {
            lines.remove(line.partition);
        }
        if (--working > 0 || (lines.isEmpty() && now == topic)) {
            return List.of();
        }
        List<PendingRecord> waiting = new ArrayList<>();
        lines.values().forEach(one -> waiting.addAll(one.takeAll()));
        lines.clear();
        topic = now;
        keys = TopicKeys.of(now);
        waiting.forEach(this::place);
        return List.copyOf(lines.values());
    }

    private void send(PartitionWriteQueue line, TopicRow row, List<PendingRecord> batch, long sinceNanos) {
        boolean isRouted = batch.get(0).placement() == null;
        PublishRequest.Builder request = PublishRequest.newBuilder()
                .setTopic(row.getName())
                .setTopicId(row.getTopicId())
                .setPartition(line.partition)
                .setSkipLive(isRouted);
        if (isRouted && TopicKeys.hasRanges(row)) {
            request.setKeysVersion(row.getAssignments(line.partition).getKeysVersion());
        }
        List<LogRecord> records = batch.stream().map(PendingRecord::record).toList();
        List<Record> scheduled = batch.stream()
                .map(PendingRecord::scheduled)
                .filter(Objects::nonNull)
                .toList();
        // The result comes on an event loop or on the thread that applies entries, which must not deliver messages.
        resources
                .sender
                .send(new NodeBatch(request.build(), records, scheduled, sendIds(batch), () -> connections(batch)))
                .thenAccept(results -> {
                    if (areQuick(batch, results)) {
                        for (int i = 0; i < batch.size(); i++) {
                            batch.get(i).onResult().accept(results.get(i));
                        }
                        nextWithoutBlocking(line);
                    } else {
                        resources.executor.execute(() -> answered(line, row, batch, results, sinceNanos));
                    }
                });
    }

    private static List<MessageId> sendIds(List<PendingRecord> batch) {
        return batch.stream().allMatch(message -> message.sendId().isNone())
                ? List.of()
                : batch.stream().map(PendingRecord::sendId).toList();
    }

    private static List<ConnectionEpoch> connections(List<PendingRecord> batch) {
        return batch.stream()
                .map(PendingRecord::ticket)
                .filter(Objects::nonNull)
                .map(PublisherOrder.Ticket::connection)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private static boolean areQuick(List<PendingRecord> batch, List<PublishResult> results) {
        return batch.size() <= QUICK_RESULTS_MAX
                && batch.stream().allMatch(PendingRecord::isResultQuick)
                && results.stream().noneMatch(PublishResult::hasError);
    }

    private void answered(
            PartitionWriteQueue line,
            TopicRow row,
            List<PendingRecord> batch,
            List<PublishResult> results,
            long sinceNanos) {
        List<PendingRecord> refused = new ArrayList<>();
        ItemError error = null;
        for (int i = 0; i < batch.size(); i++) {
            if (results.get(i).hasError()) {
                refused.add(batch.get(i));
                error = results.get(i).getError();
            } else {
                batch.get(i).onResult().accept(results.get(i));
            }
        }
        long now = resources.timer.nanoTime();
        boolean haveKeysMoved = error != null && error.getReason() == ErrorReason.ERROR_REASON_KEYS_MOVED;
        if (haveKeysMoved && now - sinceNanos < NodeBatchSender.PATIENCE.toNanos()) {
            putBack(line, refused, refused.size());
            resources.timer.schedule(() -> next(line, sinceNanos), NodeBatchSender.RETRY_NANOS);
            return;
        }
        if (error != null
                && mayBeOfOneRecord(error)
                && refused.stream().skip(1).anyMatch(PendingRecord::mayBeginBatch)) {
            putBack(line, refused, refused.size() / 2);
        } else if (error != null) {
            fail(refused, error);
            if (haveKeysMoved || NodeBatchSender.isTemporary(Errors.refusal(error))) {
                // The others have waited for the same partition.
                fail(
                        takeAll(line),
                        error.toBuilder()
                                .setOutcome(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                                .build());
            } else if (error.getReason() == ErrorReason.ERROR_REASON_TOPIC_FULL
                    && mayBeOfOneRecord(error)
                    && row.getConfig().getStream().getSubjectRecordsMax() == 0
                    && !TopicRole.FALLBACK.isOf(row)) {
                // Otherwise each of them would need a call of its own to be refused.
                // The fallback topic and streams can be full for single subjects.
                List<PendingRecord> passedOver = takePassedOver(line, refused.get(0));
                fail(passedOver, error);
                refused.addAll(passedOver);
            }
            if (error.getReason() == ErrorReason.ERROR_REASON_TOPIC_FULL
                    || error.getReason() == ErrorReason.ERROR_REASON_DISK_FULL) {
                fail(takeFollowers(line, refused), error);
            }
        }
        next(line, now);
    }

    /** Whether smaller batches can separate a bad record, or the first that does not fit, from its neighbours. */
    private static boolean mayBeOfOneRecord(ItemError error) {
        return error.getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
                && switch (error.getReason()) {
                    case ERROR_REASON_INVALID_REQUEST,
                            ERROR_REASON_INVALID_BATCH,
                            ERROR_REASON_RECORD_TOO_LARGE,
                            ERROR_REASON_EXPECTED_OFFSET_MISMATCH,
                            ERROR_REASON_TOPIC_FULL -> true;
                    default -> false;
                };
    }

    private synchronized void putBack(PartitionWriteQueue line, List<PendingRecord> messages, int nextRecordsMax) {
        line.putBack(messages, nextRecordsMax);
    }

    private synchronized List<PendingRecord> takeAll(PartitionWriteQueue line) {
        return line.takeAll();
    }

    private synchronized List<PendingRecord> takePassedOver(PartitionWriteQueue line, PendingRecord refused) {
        return line.takePassedOver(refused);
    }

    private synchronized List<PendingRecord> takeFollowers(PartitionWriteQueue line, List<PendingRecord> refused) {
        return line.takeFollowers(refused);
    }

    private static void fail(List<PendingRecord> messages, ItemError error) {
        messages.forEach(message -> message.fail(error));
    }
}
