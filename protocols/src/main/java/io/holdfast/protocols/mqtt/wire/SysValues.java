package io.holdfast.protocols.mqtt.wire;

import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.SubjectPaths;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The status of this node in MQTT's topics below {@code $SYS}, with Mosquitto's names and formats. Any thread. */
final class SysValues {
    private final long startNanos = System.nanoTime();
    private final Supplier<String> version;
    private final GatewayMetrics metrics;

    SysValues(Supplier<String> version, GatewayMetrics metrics) {
        this.version = version;
        this.metrics = metrics;
    }

    List<LiveMessage> now() {
        return List.of(
                value("version", "holdfast version " + version.get()),
                value("uptime", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " seconds"),
                value("clients/connected", metrics.connections().getCount()),
                value("clients/active", metrics.connections().getCount()),
                value("subscriptions/count", metrics.consumers().getCount()),
                value("publish/messages/received", metrics.messagesIn().getCount()),
                value("publish/messages/sent", metrics.messagesOut().getCount()));
    }

    private static LiveMessage value(String name, Object value) {
        return new LiveMessage(
                SubjectPaths.subject("$SYS/broker/" + name),
                null,
                new LogRecord(WallClock.millis(), null, value.toString().getBytes(StandardCharsets.UTF_8), List.of()));
    }
}
