package io.holdfast.node.gateway.kafka.log;

import io.holdfast.record.RecordBatch;
import io.holdfast.v1.Sequence;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's producers count records with 31 bits and begin again at 0; Holdfast's sequences go on. This class finds the sequence that a
 * producer means: the one nearest to what the partition expects. It remembers nothing, because the producer may have sent any number of
 * records to other leaders since its last batch here. Any thread.
 */
final class KafkaSequences {
    private static final long MODULUS = 1L << 31;

    private KafkaSequences() {}

    /** What a partition expects from producers. */
    interface Expectation {
        /** 0 if the partition does not know the producer in this epoch. */
        long nextSequence(long producerId, int epoch);
    }

    /** The place of a batch in its producer's order; null if the producer does not care. */
    static @Nullable Sequence of(RecordBatch batch, Expectation partition) {
        if (batch.producerId() == RecordBatch.NO_PRODUCER) {
            return null;
        }
        long expected = partition.nextSequence(batch.producerId(), batch.producerEpoch());
        return Sequence.newBuilder()
                .setProducerId(batch.producerId())
                .setEpoch(batch.producerEpoch())
                .setFirstSequence(nearest(batch.baseSequence(), expected))
                .build();
    }

    /** The number nearest to another one that has this remainder, and is not negative. */
    private static long nearest(long remainder, long to) {
        long candidate = to - Math.floorMod(to, MODULUS) + remainder;
        if (candidate - to > MODULUS / 2) {
            candidate -= MODULUS;
        } else if (to - candidate > MODULUS / 2) {
            candidate += MODULUS;
        }
        return candidate < 0 ? candidate + MODULUS : candidate;
    }
}
