package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.EmbeddedNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateLimitTest {
    @Test
    void shouldRefuseATopicWhosePartitionsDoNotFitTheHeap() {
        int partitions = (int) (Runtime.getRuntime().maxMemory() / 16_000);
        try (EmbeddedNode node = EmbeddedNode.start(List.of("limits.partitions-per-topic=" + partitions));
                HoldfastClient client = node.connect()) {
            assertThatThrownBy(() -> client.topics().create("large", partitions, 1))
                    .hasMessageContaining("more heap");

            client.topics().create("small", 1, 1);
        }
    }
}
