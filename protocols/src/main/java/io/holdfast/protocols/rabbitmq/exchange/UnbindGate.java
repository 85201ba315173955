package io.holdfast.protocols.rabbitmq.exchange;

import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What must be passed before an AMQP binding that carries subjects is removed. Any thread. */
public interface UnbindGate {
    /**
     * Completes when the acknowledged records of subjects have passed the bindings that they need.
     *
     * @param losing accepts the names of the queues to which the binding may lead
     */
    CompletableFuture<Void> beforeUnbinding(RequestContext context, Predicate<String> losing);
}
