package io.holdfast.node.gateway.kafka.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.NodeView;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KafkaTransactionViewsTest {
    @Test
    void shouldListTheIdsOfEachCoordinatorAtOneNode() {
        List<NodeView> nodes = List.of(
                node(1, "", false), node(2, "b:9092", true), node(3, "c:9092", false), node(4, "d:9092", false));

        assertThat(IntStream.rangeClosed(1, 4).filter(KafkaTransactionViews.listedBy(3, nodes)))
                .containsExactly(1, 2, 3);
        assertThat(IntStream.rangeClosed(1, 4).filter(KafkaTransactionViews.listedBy(4, nodes)))
                .containsExactly(4);
    }

    private static NodeView node(int id, String kafkaAddress, boolean isDown) {
        return new NodeView(id, "", kafkaAddress, Map.of(), isDown);
    }
}
