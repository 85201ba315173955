package io.holdfast.node.gateway.http;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/** Adds the help texts of {@code metric-help.properties} to the metrics of Dropwizard, whose registry has no descriptions. Any thread. */
final class DescribedMetrics implements MultiCollector {
    private final MultiCollector metrics;
    private final List<Description> descriptions = new ArrayList<>();

    private record Description(Pattern names, String text) {}

    DescribedMetrics(MultiCollector metrics) {
        this.metrics = metrics;
        Properties texts = new Properties();
        try (InputStream file = DescribedMetrics.class.getResourceAsStream("/metric-help.properties")) {
            texts.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the descriptions of metrics", e);
        }
        for (String key : texts.stringPropertyNames()) {
            descriptions.add(new Description(Pattern.compile("holdfast_" + key), texts.getProperty(key)));
        }
    }

    @Override
    public MetricSnapshots collect() {
        return new MetricSnapshots(
                metrics.collect().stream().map(this::describe).toList());
    }

    private MetricSnapshot describe(MetricSnapshot metric) {
        MetricMetadata plain = metric.getMetadata();
        MetricMetadata described = new MetricMetadata(plain.getName(), help(plain.getPrometheusName()));
        if (metric instanceof CounterSnapshot counter) {
            return new CounterSnapshot(described, counter.getDataPoints());
        }
        if (metric instanceof GaugeSnapshot gauge) {
            return new GaugeSnapshot(described, gauge.getDataPoints());
        }
        return new SummarySnapshot(described, ((SummarySnapshot) metric).getDataPoints());
    }

    private String help(String name) {
        return descriptions.stream()
                .filter(description -> description.names.matcher(name).matches())
                .map(Description::text)
                .findFirst()
                .orElse("");
    }
}
