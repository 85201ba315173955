package io.holdfast.protocols.queues.temporary;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.function.LongSupplier;

/** The metrics of temporary AMQP and STOMP queues. */
final class TemporaryMetrics {
    private static final String PREFIX = "holdfast.temporary.";

    private final MetricRegistry registry;

    /** Messages for which a queue of this node had no memory. */
    final Counter refusedForMemory;
    /** Messages that this node could not pass to the node of their queue. */
    final Counter refusedBetweenNodes;
    /** Dead letters that their exchange can never take, or has not taken while their publisher waited. */
    final Counter lostDeadLetters;

    TemporaryMetrics(MetricRegistry registry) {
        this.registry = registry;
        refusedForMemory = registry.counter(PREFIX + "refused.memory");
        refusedBetweenNodes = registry.counter(PREFIX + "refused.between.nodes");
        lostDeadLetters = registry.counter(PREFIX + "lost.dead.letters");
    }

    void gauge(String name, LongSupplier value) {
        registry.register(PREFIX + name, (Gauge<Long>) value::getAsLong);
    }
}
