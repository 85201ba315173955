package io.holdfast.cli.declare;

import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.node.config.ConfigException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Namespaces with their exchanges, queues and bindings, as a file, a backup or a cluster has them. */
public record Declarations(
        Set<String> namespaces,
        Map<Name, Exchange> exchanges,
        Map<Name, QueueDeclaration> queues,
        Set<Binding> bindings) {
    /** Each namespace has them from the start. */
    public static final Set<String> STANDARD_EXCHANGES =
            Set.of("amq.direct", "amq.fanout", "amq.topic", "amq.headers", "amq.match");

    /** Identifies an exchange among exchanges, or a queue among queues. */
    public record Name(String namespace, String name) {
        public static Name of(Exchange exchange) {
            return new Name(exchange.namespace(), exchange.name());
        }

        public static Name of(QueueDeclaration queue) {
            return new Name(queue.namespace(), queue.name());
        }

        public static Name source(Binding binding) {
            return new Name(binding.namespace(), binding.source());
        }

        public static Name destination(Binding binding) {
            return new Name(binding.namespace(), binding.destination());
        }

        @Override
        public String toString() {
            return name + in(namespace);
        }
    }

    public static Declarations none() {
        return new Declarations(
                new LinkedHashSet<>(), new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashSet<>());
    }

    /**
     * All that the user may see of a cluster.
     *
     * @param queues those of its queues to include
     */
    public static Declarations of(ExchangeAdmin cluster, List<DeclaredQueue> queues) {
        Declarations all = none();
        all.namespaces.addAll(cluster.namespaces());
        cluster.exchanges(ExchangeAdmin.ALL_NAMESPACES).forEach(all::add);
        queues.forEach(queue -> all.add(queue.declaration()));
        cluster.bindings(ExchangeAdmin.ALL_NAMESPACES).forEach(all::add);
        return all;
    }

    /** @throws ConfigException if there is a different one with this name */
    public void add(Exchange exchange) {
        namespaces.add(exchange.namespace());
        checkSame("exchange " + Name.of(exchange), exchanges.putIfAbsent(Name.of(exchange), exchange), exchange);
    }

    /** @throws ConfigException if there is a different one with this name */
    public void add(QueueDeclaration queue) {
        namespaces.add(queue.namespace());
        checkSame("queue " + Name.of(queue), queues.putIfAbsent(Name.of(queue), queue), queue);
    }

    public void add(Binding binding) {
        namespaces.add(binding.namespace());
        bindings.add(binding);
    }

    /** Where both have a name, the settings here stay. */
    public void addMissing(Declarations other) {
        namespaces.addAll(other.namespaces);
        other.exchanges.forEach(exchanges::putIfAbsent);
        other.queues.forEach(queues::putIfAbsent);
        bindings.addAll(other.bindings);
    }

    private static void checkSame(String what, @Nullable Object earlier, Object later) {
        if (earlier != null && !earlier.equals(later)) {
            throw new ConfigException(what + " is declared twice, with different settings: write it only once");
        }
    }

    /** Whether a new cluster has all of it. */
    public boolean isEmpty() {
        return namespaces.stream().allMatch(ExchangeAdmin.DEFAULT_NAMESPACE::equals)
                && exchanges.isEmpty()
                && queues.isEmpty()
                && bindings.isEmpty();
    }

    /**
     * What another cluster needs. It has the standard exchanges itself. Clients declare temporary queues again, with their bindings and
     * with the exchanges that are not durable and serve only them.
     */
    public Declarations lasting() {
        Declarations lasting = none();
        lasting.namespaces.addAll(namespaces);
        queues.values().stream().filter(queue -> !queue.isTemporary()).forEach(lasting::add);
        Set<Name> bound = new HashSet<>();
        for (Binding binding : bindings) {
            boolean toQueue = binding.destinationType() == DestinationType.QUEUE;
            Name destination = Name.destination(binding);
            // Either end may have been deleted while the lists were read.
            if (exchanges.containsKey(Name.source(binding))
                    && (toQueue ? lasting.queues : exchanges).containsKey(destination)) {
                lasting.add(binding);
                bound.add(Name.source(binding));
                if (!toQueue) {
                    bound.add(destination);
                }
            }
        }
        exchanges.values().stream()
                .filter(one ->
                        !STANDARD_EXCHANGES.contains(one.name()) && (one.durable() || bound.contains(Name.of(one))))
                .forEach(lasting::add);
        return lasting;
    }

    /** Such as: exchange orders to queue billing, key order.* */
    public static String text(Binding binding) {
        return "exchange " + binding.source() + " to "
                + binding.destinationType().name().toLowerCase(Locale.ROOT) + " " + binding.destination()
                + in(binding.namespace())
                + (binding.key().isEmpty() ? "" : ", key " + binding.key())
                + (binding.arguments().isEmpty() ? "" : ", arguments " + ArgumentText.json(binding.arguments()));
    }

    private static String in(String namespace) {
        return namespace.equals(ExchangeAdmin.DEFAULT_NAMESPACE) ? "" : " in namespace " + namespace;
    }
}
