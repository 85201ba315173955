package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    @Test
    void shouldExportOpenStreamsAsGauges() {
        MetricRegistry registry = new MetricRegistry();
        NodeMetrics metrics = new NodeMetrics(registry);

        metrics.readStreams.inc(2);
        metrics.readStreams.dec();

        assertThat(registry.getGauges()).containsKeys("holdfast.read.streams", "holdfast.publish.streams");
        assertThat(registry.getGauges().get("holdfast.read.streams").getValue()).isEqualTo(1L);
    }
}
