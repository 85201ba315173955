package io.holdfast.node.monitor;

import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.TopicTraffic;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Metrics by topic, for a bounded number of topics. Any thread. */
public final class TopicFigures implements MultiCollector {
    private static final String OTHERS = " An empty topic stands for those beyond 1,000.";

    private final NodeContext node;

    public TopicFigures(NodeContext node) {
        this.node = node;
    }

    @Override
    public MetricSnapshots collect() {
        Map<String, TopicTraffic.Counts> topics =
                node.metrics().topics.byName(node.state().image());
        return MetricSnapshots.of(
                counter(
                        "appended_records",
                        "Records that this node has appended as a leader.",
                        topics,
                        TopicTraffic.Counts::appendedRecords),
                counter(
                        "appended_bytes",
                        "Bytes that this node has appended as a leader.",
                        topics,
                        TopicTraffic.Counts::appendedBytes),
                counter(
                        "read_bytes",
                        "Bytes that readers have got from this node, without queue groups.",
                        topics,
                        TopicTraffic.Counts::readBytes));
    }

    private static CounterSnapshot counter(
            String name,
            String help,
            Map<String, TopicTraffic.Counts> topics,
            Function<TopicTraffic.Counts, LongAdder> count) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder().name("holdfast_topic_" + name).help(help + OTHERS);
        topics.forEach((topic, counts) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(Labels.of("topic", topic))
                .value(count.apply(counts).sum())
                .build()));
        return counter.build();
    }
}
