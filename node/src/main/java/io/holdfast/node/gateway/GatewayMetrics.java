package io.holdfast.node.gateway;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

/**
 * The metrics of a gateway whose clients use queues. Any thread.
 *
 * @param connections that are open
 * @param consumers that run
 * @param messagesIn that clients have published
 * @param messagesOut that were sent to consumers
 * @param errors that have closed a channel or a connection
 */
public record GatewayMetrics(
        Counter connections, Counter consumers, Counter messagesIn, Counter messagesOut, Counter errors) {
    /** Registers them as {@code holdfast.GATEWAY.*}. */
    public static GatewayMetrics of(MetricRegistry registry, String gateway) {
        String prefix = "holdfast." + gateway + ".";
        return new GatewayMetrics(
                gauge(registry, prefix + "connections"),
                gauge(registry, prefix + "consumers"),
                registry.counter(prefix + "messages.in"),
                registry.counter(prefix + "messages.out"),
                registry.counter(prefix + "errors"));
    }

    public void published(CommandConnection from, int messages) {
        messagesIn.inc(messages);
        from.socket().countPublished(messages);
    }

    public void delivered(CommandConnection to, int messages) {
        messagesOut.inc(messages);
        to.socket().countDelivered(messages);
    }

    private static Counter gauge(MetricRegistry registry, String name) {
        Counter value = new Counter();
        registry.register(name, (Gauge<Long>) value::getCount);
        return value;
    }
}
