package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.TopicPartition;
import io.holdfast.testing.EmbeddedNode;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RefusedRestoreTest {
    @Test
    void shouldAppendNoBatchIfThePartitionEndsAtALaterOne() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            client.topics().create("orders", 1, 1);
            TopicPartition partition = TopicPartition.of("orders", 0);
            client.backups().restore(partition, 0, batches(2, 1000));

            assertThatThrownBy(() -> client.backups().restore(partition, 0, batches(5, 2000)))
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.EXPECTED_OFFSET_MISMATCH));
            assertThat(StoredRestore.places(client, "orders")).containsExactly("0 at 1000", "1 at 1000");
        }
    }

    private static List<RestoredBatch> batches(int count, long appendMs) {
        return LongStream.range(0, count)
                .mapToObj(offset -> StoredRestore.batch(offset, appendMs))
                .toList();
    }
}
