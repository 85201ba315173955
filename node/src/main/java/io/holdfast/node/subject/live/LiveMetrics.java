package io.holdfast.node.subject.live;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

/** The counters of live messages. */
final class LiveMetrics {
    /** Published on this node. */
    final Counter in;
    /** Handed to subscriptions of this node, including those that their backlogs then dropped. */
    final Counter out;

    final Counter droppedSlow;
    /** Includes the messages that a link had sent, and whose acknowledgement was missing when it ended. */
    final Counter droppedBetweenNodes;

    LiveMetrics(MetricRegistry registry) {
        in = registry.counter("holdfast.live.messages.in");
        out = registry.counter("holdfast.live.messages.out");
        droppedSlow = registry.counter("holdfast.live.dropped.slow");
        droppedBetweenNodes = registry.counter("holdfast.live.dropped.between.nodes");
    }
}
