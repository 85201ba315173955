package io.holdfast.node.gateway.kafka.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.record.RecordBatch;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class KafkaSequencesTest {
    private static final long MODULUS = 1L << 31;

    /** The sequence of a batch with this number in its header. */
    private long meant(long sent, long expectedByThePartition) {
        MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, (int) sent, new SimpleRecord(new byte[1]));
        return KafkaSequences.of(new RecordBatch(batch.buffer()), (producerId, epoch) -> expectedByThePartition)
                .getFirstSequence();
    }

    /** Kafka's producers go on at 0 after 2^31 records. */
    @Test
    void shouldGoOnWhereKafkaBeginsAgain() {
        assertThat(meant(MODULUS - 5, MODULUS - 10)).isEqualTo(MODULUS - 5);
        assertThat(meant(3, MODULUS - 10)).isEqualTo(MODULUS + 3);
        assertThat(meant(3, MODULUS + 7)).isEqualTo(MODULUS + 3);
        assertThat(meant(MODULUS - 1, MODULUS + 7)).as("a retry").isEqualTo(MODULUS - 1);
        assertThat(meant(1, 5 * MODULUS - 1)).isEqualTo(5 * MODULUS + 1);
    }

    @Test
    void shouldBeginAtWhatTheProducerSays() {
        assertThat(meant(0, 0)).isZero();
        assertThat(meant(17, 0)).isEqualTo(17);
        assertThat(meant(MODULUS - 1, 0)).isEqualTo(MODULUS - 1);
    }

    /** With the sequence 6, the partition would take the batch for a duplicate, and acknowledge it without storing it. */
    @Test
    void shouldCountRecordsThatOtherLeadersHaveStored() {
        assertThat(meant(5, 5)).isEqualTo(5);
        assertThat(meant(6, MODULUS + 6)).isEqualTo(MODULUS + 6);
    }
}
