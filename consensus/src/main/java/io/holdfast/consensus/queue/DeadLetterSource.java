package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.DeadLetters;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.QueueDeadMoved;
import io.holdfast.internal.v1.QueueDeadRouted;
import io.holdfast.internal.v1.QueueDeadTarget;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the dead records of a partition's groups, so that the node can move them to the dead-letter topics or exchanges. Any thread. */
public final class DeadLetterSource {
    /** Most bytes of records per read; the last record may exceed it. */
    private static final long BYTES_MAX = 2 << 20;

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final RecordCache.View records;
    private final Executor executor;

    DeadLetterSource(
            QueuePartition partition, QueueCoordinator coordinator, RecordCache.View records, Executor executor) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.records = records;
        this.executor = executor;
    }

    /**
     * A dead record that is to be moved.
     *
     * @param epoch the producer epoch of that sequence
     * @param sequence the record's producer sequence in the dead-letter topic
     * @param content null if the record was trimmed before it could be moved
     * @param appendMs append time of the content; 0 without content
     */
    public record DeadLetter(
            DeadRecord dead,
            int epoch,
            long sequence,
            @Nullable LogRecord content,
            long appendMs) {}

    /** Groups with dead records that must still be moved. */
    public List<Long> groups() {
        return partition.ask(table -> table.states().stream()
                .filter(state -> state.dead().pendingCount() > 0)
                .map(QueueState::groupId)
                .toList());
    }

    /** Where the oldest dead record of a group goes. */
    public enum Target {
        /** There is no such record. */
        NONE,
        TOPIC,
        EXCHANGE
    }

    public Target next(long groupId) {
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            List<DeadRecord> first = state == null ? List.of() : state.dead().oldest(1);
            return first.isEmpty() ? Target.NONE : DeadLetters.isRouted(first.get(0)) ? Target.EXCHANGE : Target.TOPIC;
        });
    }

    /** Whether any dead record of a group waits for its dead-letter topic. */
    public boolean hasForTopic(long groupId) {
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state != null && state.dead().hasPendingForTopic();
        });
    }

    /** The oldest dead records of a group that go to its exchange, as many as fit in memory. */
    public CompletableFuture<List<DeadLetter>> oldestRouted(long groupId, int max) {
        return CompletableFuture.supplyAsync(() -> read(groupId, dead -> true, true, max), executor);
    }

    /**
     * The oldest dead records of a group that go to its dead-letter topic, as many as fit in memory. Their sequences are those for the topic
     * with this id. There are none if an earlier leader has sent letters to a topic that the caller does not know yet.
     *
     * @param nextTopicId of the caller's metadata
     */
    public CompletableFuture<List<DeadLetter>> oldest(long groupId, long topicId, long nextTopicId, int max) {
        QueueDeadTarget target = partition.ask(table -> {
            QueueState state = table.state(groupId);
            if (state == null
                    || state.dead().topicId() == topicId
                    || state.dead().topicId() >= nextTopicId) {
                return null;
            }
            return QueueDeadTarget.newBuilder()
                    .setTopicId(topicId)
                    .setEpoch(state.dead().epoch() + (topicId < state.dead().topicId() ? 1 : 0))
                    .build();
        });
        CompletableFuture<?> ready = target == null
                ? CompletableFuture.completedFuture(null)
                : coordinator.change(table -> QueueOperation.newBuilder()
                        .setGroupId(groupId)
                        .setDeadTarget(target)
                        .build());
        return ready.thenApplyAsync(ok -> read(groupId, dead -> dead.topicId() == topicId, false, max), executor);
    }

    private List<DeadLetter> read(long groupId, Predicate<DeadLetters> isValid, boolean isRouted, int max) {
        long[] base = new long[1];
        int[] epoch = new int[1];
        List<DeadRecord> oldest = partition.ask(table -> {
            QueueState state = table.state(groupId);
            if (state == null || !isValid.test(state.dead())) {
                return List.<DeadRecord>of();
            }
            base[0] = state.dead().base();
            epoch[0] = state.dead().epoch();
            return state.dead().oldest(max);
        });
        List<DeadLetter> letters = new ArrayList<>();
        long bytes = 0;
        for (DeadRecord record : oldest) {
            if (bytes >= BYTES_MAX || DeadLetters.isRouted(record) != isRouted) {
                break;
            }
            RecordCache.Found found =
                    record.getOffset() < partition.localStart() ? null : records.at(record.getOffset());
            bytes += found == null ? 0 : RecordCache.size(found.record());
            letters.add(new DeadLetter(
                    record,
                    epoch[0],
                    record.getNumber() - base[0],
                    found == null ? null : found.record(),
                    found == null ? 0 : found.appendMs()));
        }
        return letters;
    }

    /** Records what the exchange has answered for the oldest dead records. */
    public CompletableFuture<QueueResult> routed(long groupId, QueueDeadRouted answers) {
        return coordinator.change(table -> QueueOperation.newBuilder()
                .setGroupId(groupId)
                .setDeadRouted(answers)
                .build());
    }

    /** Records that all dead records with lower numbers are in the dead-letter topic. */
    public CompletableFuture<QueueResult> moved(long groupId, long belowNumber) {
        return coordinator.change(table -> QueueOperation.newBuilder()
                .setGroupId(groupId)
                .setDeadMoved(QueueDeadMoved.newBuilder().setBelowNumber(belowNumber))
                .build());
    }
}
