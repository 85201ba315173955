package io.holdfast.node.log.producer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeProducerTest {
    @Test
    void shouldRefuseOnlySendersThatCanWaitWhileOtherSharesHaveTheMemory() {
        MemoryBudget budget = new MemoryBudget(512 << 20, 0, Runnable::run);
        NodeConfig config = ConfigSource.load(null, Map.of(), List.of());
        NodeProducer writer = new NodeProducer(
                new TopicWriter.Resources(null, null, config.limits(), null, null),
                budget.share(MemoryUse.WRITES),
                new MetricRegistry());
        budget.share(MemoryUse.RESPONSES).take(512 << 20);
        writer.reserve(17 << 20, true);

        assertThatThrownBy(() -> writer.reserve(100_000, true)).isInstanceOf(Refusal.class);
        writer.reserve(100_000, false);
    }
}
