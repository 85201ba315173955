package io.holdfast.node;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryKind;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.request.UploadFiles;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The metrics of the memory budget. */
@NullMarked
final class MemoryGauges {
    private MemoryGauges() {}

    static void register(PrometheusRegistry registry, MemoryBudget budget) {
        registry.register((MultiCollector) () -> MetricSnapshots.of(
                sizes(budget),
                ofShares("holdfast_memory_used_bytes", "Memory that a share uses", budget, MemoryShare::used),
                ofShares(
                        "holdfast_memory_available_bytes",
                        "Further memory that a share can take",
                        budget,
                        MemoryShare::available),
                shortages(budget)));
    }

    static void register(PrometheusRegistry registry, UploadFiles files) {
        GaugeWithCallback.builder()
                .name("holdfast_upload_files_bytes")
                .help("Disk space that incomplete requests use")
                .callback(gauge -> gauge.call((double) files.used()))
                .register(registry);
    }

    private static GaugeSnapshot sizes(MemoryBudget budget) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name("holdfast_memory_budget_bytes")
                .help("Memory that all shares can use together");
        for (MemoryKind kind : MemoryKind.values()) {
            gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(
                    (double) budget.bytesMax(kind), Labels.of("kind", kind.label()), null));
        }
        return gauge.build();
    }

    private static GaugeSnapshot ofShares(
            String name, String help, MemoryBudget budget, ToDoubleFunction<MemoryShare> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        for (MemoryUse use : MemoryUse.values()) {
            gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(
                    value.applyAsDouble(budget.share(use)), labels(use), null));
        }
        return gauge.build();
    }

    private static CounterSnapshot shortages(MemoryBudget budget) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name("holdfast_memory_shortages")
                .help("Times that a share had too little memory");
        for (MemoryUse use : MemoryUse.values()) {
            counter.dataPoint(new CounterSnapshot.CounterDataPointSnapshot(
                    (double) budget.share(use).shortages(), labels(use), null, 0));
        }
        return counter.build();
    }

    private static Labels labels(MemoryUse use) {
        return Labels.of("kind", use.kind().label(), "share", use.label());
    }
}
