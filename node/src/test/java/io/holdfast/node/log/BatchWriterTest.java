package io.holdfast.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchWriterTest {
    @Test
    void shouldTakeOnlyBatchesForQuickThatNeedNoDecompressionAndNoFurtherPermission() {
        assertThat(BatchWriter.isQuick(batch(Compression.NONE, 7))).isTrue();
        assertThat(BatchWriter.isQuick(batch(Compression.GZIP, 7))).isFalse();
        assertThat(BatchWriter.isQuick(batch(Compression.NONE, ProducerIdSpace.NAMED_FROM)))
                .isFalse();
    }

    private static ByteBuffer batch(Compression compression, long producerId) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression);
        builder.producer(producerId, 0, 0);
        builder.add(new LogRecord(1, null, new byte[1000], List.of()));
        return builder.build();
    }
}
