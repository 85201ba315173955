package io.holdfast.node.request;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.holdfast.v1.ErrorReason;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** The metrics of this node's services. */
public final class NodeMetrics {
    private final MetricRegistry registry;
    public final Timer appendLatency;
    private final Meter appendRecords;
    private final Meter appendBytes;
    private final Meter readBytes;
    public final Counter readStreams;
    public final Counter responseBufferBytes;
    public final Counter publishStreams;
    public final TopicTraffic topics = new TopicTraffic();
    final Counter forwarded;
    private final Map<ErrorReason, Counter> refusals = new EnumMap<>(ErrorReason.class);

    public NodeMetrics(MetricRegistry registry) {
        this.registry = registry;
        appendLatency = registry.timer("holdfast.append.latency");
        appendRecords = registry.meter("holdfast.append.records");
        appendBytes = registry.meter("holdfast.append.bytes");
        readBytes = registry.meter("holdfast.read.bytes");
        readStreams = gauge("holdfast.read.streams");
        responseBufferBytes = gauge("holdfast.read.buffer.bytes");
        publishStreams = gauge("holdfast.publish.streams");
        forwarded = registry.counter("holdfast.forwarded.calls");
        for (ErrorReason reason : ErrorReason.values()) {
            String name = reason.name().toLowerCase(Locale.ROOT).replace("error_reason_", "");
            refusals.put(reason, registry.counter("holdfast.refusals." + name));
        }
    }

    /** A number that also goes down. Prometheus would take each decrease of a counter for a restart. */
    private Counter gauge(String name) {
        Counter value = new Counter();
        registry.register(name, (Gauge<Long>) value::getCount);
        return value;
    }

    public MetricRegistry registry() {
        return registry;
    }

    public void appended(long topicId, long records, long bytes) {
        appendRecords.mark(records);
        appendBytes.mark(bytes);
        TopicTraffic.Counts topic = topics.of(topicId);
        topic.appendedRecords().add(records);
        topic.appendedBytes().add(bytes);
    }

    public void read(long topicId, long bytes) {
        readBytes.mark(bytes);
        topics.of(topicId).readBytes().add(bytes);
    }

    public void refused(ErrorReason reason) {
        Counter counter = refusals.get(reason);
        if (counter != null) {
            counter.inc();
        }
    }
}
