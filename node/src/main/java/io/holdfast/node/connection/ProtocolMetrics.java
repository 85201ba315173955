package io.holdfast.node.connection;

import io.holdfast.record.WallClock;
import io.holdfast.v1.ConnectionStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The registry as metrics, with one series for each protocol. Any thread. */
public final class ProtocolMetrics implements MultiCollector {
    private static final String PREFIX = "holdfast_protocol_";

    private final ConnectionRegistry registry;

    public ProtocolMetrics(ConnectionRegistry registry) {
        this.registry = registry;
    }

    @Override
    public MetricSnapshots collect() {
        long nowMs = WallClock.millis();
        Map<String, Long> consumers = new HashMap<>();
        Map<String, Long> held = new HashMap<>();
        Map<String, Long> stalledSeconds = new HashMap<>();
        registry.from("").forEach(connection -> {
            ConnectionStatus status = connection.status(nowMs);
            String protocol = status.getClient().getProtocol();
            consumers.merge(protocol, (long) status.getConsumerCount() + status.getSubscriptionCount(), Long::sum);
            held.merge(protocol, status.getHeld(), Long::sum);
            stalledSeconds.merge(protocol, status.getStalledFor().getSeconds(), Math::max);
        });
        return MetricSnapshots.of(
                gauge("connections", "Open connections of clients.", registry.counts()),
                gauge("consumers", "Consumers and subscriptions of the connections.", consumers),
                gauge("held_messages", "Messages that consumers are known to hold unsettled.", held),
                gauge(
                        "stalled_seconds",
                        "Longest time for which a client has held messages and settled none, or has not read.",
                        stalledSeconds),
                counter("received_bytes", "Bytes from clients, as on the wire.", Traffic::receivedBytes),
                counter("sent_bytes", "Bytes to clients, as on the wire.", Traffic::sentBytes),
                counter(
                        "published_messages",
                        "Messages from clients, also refused and repeated ones.",
                        Traffic::published),
                counter("delivered_messages", "Messages to clients.", Traffic::delivered));
    }

    private GaugeSnapshot gauge(String name, String help, Map<String, ? extends Number> values) {
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(PREFIX + name).help(help);
        for (String protocol : registry.counts().keySet()) {
            Number value = values.get(protocol);
            gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                    .labels(Labels.of("protocol", protocol))
                    .value(value == null ? 0 : value.doubleValue())
                    .build());
        }
        return gauge.build();
    }

    private CounterSnapshot counter(String name, String help, Function<Traffic, SampledCount> count) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder().name(PREFIX + name).help(help);
        for (String protocol : registry.counts().keySet()) {
            counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                    .labels(Labels.of("protocol", protocol))
                    .value(count.apply(registry.totals(protocol).traffic()).total())
                    .build());
        }
        return counter.build();
    }
}
