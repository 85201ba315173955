package io.holdfast.node.monitor;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.WallClock;
import io.holdfast.v1.MirrorProgress;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The progress of mirrors. Each node has the same values. Any thread. */
public final class MirrorFigures implements MultiCollector {
    /** Those with a problem or the longest lag. */
    private static final int TOPICS_MAX = 1_000;

    private static final Comparator<MirrorProgress> WORST_FIRST = Comparator.comparing(
                    (MirrorProgress one) -> one.getProblem().isEmpty())
            .thenComparingLong(one -> -one.getLag().getSeconds());

    private final ClusterState state;

    public MirrorFigures(ClusterState state) {
        this.state = state;
    }

    @Override
    public MetricSnapshots collect() {
        MetadataImage image = state.image();
        Map<String, MirrorProgress> all = new HashMap<>();
        image.topics().forEach((name, topic) -> {
            MirrorProgress progress = image.mirrorReports().progress(topic, WallClock.millis());
            if (progress != null) {
                all.put(name, progress);
            }
        });
        List<Map.Entry<String, MirrorProgress>> shown = all.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(WORST_FIRST))
                .limit(TOPICS_MAX)
                .toList();
        return MetricSnapshots.of(
                gauge(
                        "lag_records",
                        "Offsets that the source had beyond the mirror at the last report.",
                        shown,
                        MirrorProgress::getLagRecords),
                gauge(
                        "lag_seconds",
                        "Time since the last moment whose records are all copied. It grows while no mirror runs.",
                        shown,
                        one -> one.getLag().getSeconds()),
                gauge(
                        "problem",
                        "1 if a partition, a group or a declaration of the topic is not copied.",
                        shown,
                        one -> one.getProblem().isEmpty() ? 0 : 1),
                gauge(
                        "missed_records",
                        "Offsets that the source deleted before they were copied. A work queue does so with settled records.",
                        shown,
                        MirrorProgress::getMissedRecords));
    }

    private static GaugeSnapshot gauge(
            String name,
            String help,
            List<Map.Entry<String, MirrorProgress>> topics,
            ToLongFunction<MirrorProgress> value) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name("holdfast_mirror_" + name).help(help);
        topics.forEach(one -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(Labels.of("topic", one.getKey()))
                .value(value.applyAsLong(one.getValue()))
                .build()));
        return gauge.build();
    }
}
