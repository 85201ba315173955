package io.holdfast.node.subject.router;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

/** The metrics of a node's {@link Router}. */
final class RouterMetrics {

    final Counter fed;
    /** Offsets that the feed has passed without reading them. */
    final Counter skipped;

    RouterMetrics(MetricRegistry registry) {

        fed = registry.counter("holdfast.router.feed.records");
        skipped = registry.counter("holdfast.router.feed.skipped");
    }
}
