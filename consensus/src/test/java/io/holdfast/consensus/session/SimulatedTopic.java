package io.holdfast.consensus.session;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Sequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A topic of two partitions behind a faulty network. It can be full, refuses the values that end with "!", and can change its keys. */
final class SimulatedTopic implements OutboxTargets {
    /** The values of each subject, in the order of their appends. */
    final ListMultimap<String, String> stored = ArrayListMultimap.create();

    final Set<String> announced = new HashSet<>();
    final List<String> retained = new ArrayList<>();
    boolean isFull;
    long keysVersion = 1;

    /** A partition does not answer if it is the one of this subject. */
    @Nullable
    String downFor;

    private final SessionWorld world;
    private final List<ProducerTable> partitions = List.of(new ProducerTable(), new ProducerTable());

    SimulatedTopic(SessionWorld world) {
        this.world = world;
    }

    @Override
    public CompletableFuture<@Nullable TopicRow> home(SessionMessage message) {
        if (message.getRetain()) {
            retained.add(message.getRecord().getValue().toStringUtf8());
        }
        PartitionAssignment keys =
                PartitionAssignment.newBuilder().setKeysVersion(keysVersion).build();
        TopicRow row = TopicRow.newBuilder()
                .setTopicId(5)
                .addAssignments(keys)
                .addAssignments(keys)
                .build();
        return world.random.nextInt(5) == 0
                ? world.call(() -> CompletableFuture.completedFuture(row))
                : CompletableFuture.completedFuture(row);
    }

    @Override
    public CompletableFuture<List<PublishResult>> append(PublishRequest batch) {
        return world.call(() -> {
            ErrorReason refusal = take(batch);
            return refusal == null
                    ? CompletableFuture.completedFuture(
                            Collections.nCopies(batch.getRecordsCount(), PublishResult.getDefaultInstance()))
                    : CompletableFuture.failedFuture(Refusal.of(refusal, "refused"));
        });
    }

    /** Checks in the order of a real partition. */
    private @Nullable ErrorReason take(PublishRequest batch) {
        if (batch.getRecords(0).getSubject().equals(downFor)) {
            return ErrorReason.ERROR_REASON_UNAVAILABLE;
        }
        if (batch.getRecordsList().stream()
                .anyMatch(record -> record.getValue().toStringUtf8().endsWith("!"))) {
            return ErrorReason.ERROR_REASON_RECORD_TOO_LARGE;
        }
        if (isFull) {
            return ErrorReason.ERROR_REASON_TOPIC_FULL;
        }
        ProducerTable producers = partitions.get(batch.getPartition());
        long id = batch.getSequence().getProducerId();
        int epoch = batch.getSequence().getEpoch();
        ProducerTable.Verdict verdict =
                producers.decide(id, epoch, 0, 0, batch.getRecordsCount()).verdict();
        if (verdict != ProducerTable.Verdict.APPEND) {
            return verdict == ProducerTable.Verdict.DUPLICATE ? null : ErrorReason.ERROR_REASON_PRODUCER_FENCED;
        }
        if (batch.getKeysVersion() != keysVersion) {
            return ErrorReason.ERROR_REASON_KEYS_MOVED;
        }
        producers.stored(id, epoch, 0, 0, batch.getRecordsCount(), stored.size(), null, 0);
        batch.getRecordsList()
                .forEach(record ->
                        stored.put(record.getSubject(), record.getValue().toStringUtf8()));
        return null;
    }

    @Override
    public CompletableFuture<Boolean> isStored(PublishRequest batch) {
        Sequence sequence = batch.getSequence();
        return world.call(() -> CompletableFuture.completedFuture(partitions
                        .get(batch.getPartition())
                        .decide(sequence.getProducerId(), sequence.getEpoch(), 0, 0, batch.getRecordsCount())
                        .verdict()
                == ProducerTable.Verdict.DUPLICATE));
    }

    @Override
    public CompletableFuture<Void> published(SessionMessage message, long topicId, PublishResult result) {
        return world.call(() -> {
            announced.add(message.getRecord().getValue().toStringUtf8());
            return CompletableFuture.completedFuture(null);
        });
    }
}
