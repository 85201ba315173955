package io.holdfast.node.queue.push;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** This node's metrics of push. Any thread. */
final class PushMetrics {
    final AtomicInteger open = new AtomicInteger();
    /** Groups whose host this node does not allow. */
    final AtomicInteger blocked = new AtomicInteger();

    private final Counter accepted;
    private final Counter failed;
    private final Timer latency;

    PushMetrics(MetricRegistry registry) {
        accepted = registry.counter("holdfast.push.accepted");
        failed = registry.counter("holdfast.push.failed");
        latency = registry.timer("holdfast.push.latency");
        registry.register("holdfast.push.requests", (Gauge<Integer>) open::get);
        registry.register("holdfast.push.blocked.groups", (Gauge<Integer>) blocked::get);
    }

    void ended(PushResult answer, long nanos) {
        (answer.isSuccess() ? accepted : failed).inc();
        latency.update(nanos, TimeUnit.NANOSECONDS);
    }
}
