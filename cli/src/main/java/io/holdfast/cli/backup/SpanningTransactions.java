package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the transactions that have records both before and after a time. A stored batch names its producer and epoch, and a commit raises
 * the epoch. Older clients of Kafka keep their epoch, so all their transactions count as one. Any thread may ask after the last {@link #add}.
 */
final class SpanningTransactions {
    /** Epochs by producer id. */
    private final Map<Long, Integer> lastBefore = new HashMap<>();

    private final Map<Long, Integer> firstAfter = new HashMap<>();

    void add(Frame frame, boolean isBefore) {
        RecordBatch batch = new RecordBatch(frame.batch());
        if (!ProducerIdSpace.isTransactional(batch.producerId()) || wasScheduled(batch)) {
            return;
        }
        if (isBefore) {
            lastBefore.merge(batch.producerId(), (int) batch.producerEpoch(), Math::max);
        } else {
            firstAfter.merge(batch.producerId(), (int) batch.producerEpoch(), Math::min);
        }
    }

    boolean includes(Frame frame) {
        RecordBatch batch = new RecordBatch(frame.batch());
        return spans(batch.producerId(), batch.producerEpoch()) && !wasScheduled(batch);
    }

    long producers() {
        return lastBefore.entrySet().stream()
                .filter(last -> spans(last.getKey(), last.getValue()))
                .count();
    }

    private boolean spans(long producerId, int epoch) {
        return epoch >= firstAfter.getOrDefault(producerId, Integer.MAX_VALUE);
    }

    /** Such a record is appended after its transaction has ended. */
    private static boolean wasScheduled(RecordBatch batch) {
        List<RecordHeader> headers = new ArrayList<>();
        if (batch.recordCount() == 1) {
            batch.forEachStored(0, (offsetDelta, record) -> headers.addAll(record.headers()));
        }
        return headers.stream().anyMatch(header -> header.name().equals(HeaderNames.DELIVER_AT_MS));
    }
}
