package io.holdfast.protocols.rabbitmq.exchange;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.v1.Binding;
import io.holdfast.v1.Exchange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Where bindings and alternate exchanges can take the messages of an exchange, whatever their keys and headers. */
final class ExchangeGraph {
    private ExchangeGraph() {}

    /** Includes the exchange itself. The time does not depend on the bindings of queues. */
    static Set<String> exchangesFrom(Namespace namespace, String start) {
        Set<String> reached = new HashSet<>(Set.of(start));
        Deque<String> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            String name = open.remove();
            for (Binding binding : namespace.bindingsFrom(name).values()) {
                if (binding.hasQueue()) {
                    break; // those of exchanges come first
                }
                if (reached.add(binding.getExchange())) {
                    open.add(binding.getExchange());
                }
            }
            Exchange exchange = namespace.exchange(name);
            String alternate = exchange == null ? null : DeclarationRules.alternate(exchange);
            if (alternate != null && reached.add(alternate)) {
                open.add(alternate);
            }
        }
        return reached;
    }

    /** Accepts the names of the queues. */
    static Predicate<String> queuesFrom(Namespace namespace, String start) {
        Set<String> queues = new HashSet<>();
        for (String exchange : exchangesFrom(namespace, start)) {
            if (exchange.isEmpty()) {
                return any -> true; // the default exchange
            }
            for (Binding binding : namespace.bindingsFrom(exchange).values()) {
                if (binding.hasQueue()) {
                    queues.add(binding.getQueue());
                }
            }
        }
        return queues::contains;
    }
}
