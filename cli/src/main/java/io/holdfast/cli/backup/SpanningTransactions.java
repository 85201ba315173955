package io.holdfast.cli.backup;

import com.google.common.collect.Comparators;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.node.config.ConfigException;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Finds the transactions that have records both before and after a time. Any thread may ask after the last {@link #add}. */
final class SpanningTransactions {
    /** By producer id. */
    private final Map<Long, Mark> lastBefore = new HashMap<>();

    private final Map<Long, Mark> firstAfter = new HashMap<>();

    /** What the user wants for the records that such transactions had written by then. */
    enum Decision {
        NONE,
        SPLIT,
        WHOLE;

        static Decision of(boolean splits, boolean keepsWhole) {
            if (splits && keepsWhole) {
                throw new ConfigException("use either --split-transactions or --whole-transactions");
            }
            return splits ? SPLIT : keepsWhole ? WHOLE : NONE;
        }
    }

    /**
     * Tells the transactions of one producer apart, in their order. Below feature level 6, a batch has only an epoch. Some clients of Kafka
     * keep their epoch, so all their transactions then have one mark.
     *
     * @param value the low 31 bits of the number, or the epoch
     */
    private record Mark(boolean isNumber, int value) implements Comparable<Mark> {
        static Mark of(RecordBatch batch) {
            OptionalInt number = batch.transactionNumber();
            return new Mark(number.isPresent(), number.orElse(batch.producerEpoch()));
        }

        @Override
        public int compareTo(Mark other) {
            // The shift gives the difference its sign also where the 31 bits wrap around.
            return isNumber == other.isNumber ? (value - other.value) << 1 : Boolean.compare(isNumber, other.isNumber);
        }
    }

    void add(Frame frame, boolean isBefore) {
        RecordBatch batch = new RecordBatch(frame.batch());
        if (!ProducerIdSpace.isTransactional(batch.producerId()) || wasScheduled(batch)) {
            return;
        }
        if (isBefore) {
            lastBefore.merge(batch.producerId(), Mark.of(batch), Comparators::max);
        } else {
            firstAfter.merge(batch.producerId(), Mark.of(batch), Comparators::min);
        }
    }

    boolean includes(Frame frame) {
        RecordBatch batch = new RecordBatch(frame.batch());
        return spans(batch.producerId(), Mark.of(batch)) && !wasScheduled(batch);
    }

    long producers() {
        return spanning().count();
    }

    /** Whether {@link #includes} can be true for transactions that were committed before the time. */
    boolean mayIncludeEarlierOnes() {
        return spanning().anyMatch(mark -> !mark.isNumber);
    }

    private Stream<Mark> spanning() {
        return lastBefore.entrySet().stream()
                .filter(last -> spans(last.getKey(), last.getValue()))
                .map(Map.Entry::getValue);
    }

    private boolean spans(long producerId, Mark mark) {
        Mark first = firstAfter.get(producerId);
        return first != null && mark.compareTo(first) >= 0;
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
