package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.consensus.topology.BindingKey;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.consensus.topology.TrackedMap;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.QueueOwners;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.TypedValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes AMQP and STOMP messages by one version of their namespace. An exchange gets an index with its first message, and later messages
 * apply the changes of its bindings. Any thread; a search takes no lock while the bindings stay the same.
 */
public final class RoutingTable {
    private static final String ALTERNATE = "alternate-exchange";

    private final Function<String, @Nullable Namespace> namespaces;
    private final Map<Source, Indexed> indexes = new ConcurrentHashMap<>();

    private record Source(String namespace, String exchange, ExchangeType type) {}

    /** @param namespaces the current version of each */
    public RoutingTable(Function<String, @Nullable Namespace> namespaces) {
        this.namespaces = namespaces;
    }

    /**
     * A namespace or exchange that does not exist has no queues.
     *
     * @param keys without duplicates
     */
    public MessageRoute of(
            String namespace, String exchange, List<String> keys, BrokerMessage message, boolean hasDelay) {
        return search(
                namespace, exchange, keys, version -> new Walk(version, keys, message, true).from(exchange, hasDelay));
    }

    /** Like {@link #of}, for a sender who may not publish to the subjects of the keys: {@code amq.topic} leads to no private queue. */
    public MessageRoute withoutSubscribers(
            String namespace, String exchange, List<String> keys, BrokerMessage message, boolean hasDelay) {
        return search(
                namespace, exchange, keys, version -> new Walk(version, keys, message, false).from(exchange, hasDelay));
    }

    private MessageRoute search(
            String namespace, String exchange, List<String> keys, Function<Namespace, @Nullable MessageRoute> walk) {
        while (true) {
            Namespace version = namespaces.apply(namespace);
            if (version == null) {
                return MessageRoute.NOWHERE;
            }
            MessageRoute route = exchange.isEmpty() ? byName(version, keys) : walk.apply(version);
            if (route != null) {
                return route;
            }
        }
    }

    private static MessageRoute byName(Namespace namespace, List<String> names) {
        List<DeclaredQueue> queues = new ArrayList<>(names.size());
        for (String name : names) {
            DeclaredQueue queue = namespace.queue(name);
            if (queue != null) {
                queues.add(queue);
            }
        }
        return new MessageRoute(queues, List.of(), false, false);
    }

    /** Frees the memory of removed bindings, also if their exchange gets no further message. */
    public void forgetRemoved() {
        indexes.forEach((source, indexed) -> {
            Namespace namespace = namespaces.apply(source.namespace);
            Exchange exchange = namespace == null ? null : namespace.exchange(source.exchange);
            if (namespace == null
                    || exchange == null
                    || exchange.getType() != source.type
                    || namespace.bindingsFrom(source.exchange).isEmpty()) {
                indexes.remove(source);
            } else {
                indexed.update(namespace, source.exchange);
            }
        });
    }

    /** The index of an exchange, and the bindings that it has. */
    private final class Indexed {
        final BindingIndex index;
        /** Null during a change. */
        volatile @Nullable TrackedMap<BindingKey, Binding> bindings = TrackedMap.empty();

        Indexed(ExchangeType type) {
            index = BindingIndex.of(type);
        }

        /** Does nothing for an outdated namespace, so that the index never goes back. */
        synchronized void update(Namespace namespace, String exchange) {
            TrackedMap<BindingKey, Binding> known = bindings;
            TrackedMap<BindingKey, Binding> wanted = namespace.bindingsFrom(exchange);
            if (known == null || known == wanted || namespaces.apply(namespace.name()) != namespace) {
                return;
            }
            bindings = null;
            wanted.diff(known, (before, after) -> {
                if (before != null) {
                    index.remove(before);
                }
                if (after != null) {
                    index.add(after);
                }
            });
            bindings = wanted;
        }
    }

    /** Visits each exchange once, so that cycles end. */
    private final class Walk implements Consumer<Binding> {
        private final Namespace namespace;
        private final List<String> keys;
        private final BrokerMessage message;
        private final boolean reachesSubscribers;
        private final Set<String> seenExchanges = new HashSet<>();
        private final Set<String> seenQueues = new HashSet<>();
        private final Queue<Exchange> ahead = new ArrayDeque<>(2);
        private List<DeclaredQueue> found = new ArrayList<>();
        private boolean hasMatched;

        Walk(Namespace namespace, List<String> keys, BrokerMessage message, boolean reachesSubscribers) {
            this.namespace = namespace;
            this.keys = keys;
            this.message = message;
            this.reachesSubscribers = reachesSubscribers;
        }

        /** Null if an index has moved on to a later version of the namespace. */
        @Nullable
        MessageRoute from(String first, boolean hasDelay) {
            reach(first);
            List<Exchange> delaying = new ArrayList<>();
            boolean reachesSubjects = false;
            for (Exchange exchange = ahead.poll(); exchange != null; exchange = ahead.poll()) {
                reachesSubjects |= ExchangeAccess.isOfSubjects(namespace.name(), exchange.getName());
                if (hasDelay && exchange.getDelayed()) {
                    delaying.add(exchange);
                } else if (!visit(exchange)) {
                    return null;
                }
            }
            List<DeclaredQueue> atOnce = found;
            found = new ArrayList<>();
            ahead.addAll(delaying);
            while (!ahead.isEmpty()) {
                if (!visit(ahead.remove())) {
                    return null;
                }
            }
            boolean reachesThemLater = !reachesSubjects
                    && !delaying.isEmpty()
                    && seenExchanges.stream().anyMatch(name -> ExchangeAccess.isOfSubjects(namespace.name(), name));
            return new MessageRoute(atOnce, found, reachesSubjects, reachesThemLater);
        }

        private void reach(String name) {
            Exchange exchange = seenExchanges.add(name) ? namespace.exchange(name) : null;
            if (exchange != null) {
                ahead.add(exchange);
            }
        }

        /** Returns false if the index did not have the bindings of this version during the whole search. */
        private boolean visit(Exchange exchange) {
            hasMatched = false;
            TrackedMap<BindingKey, Binding> bindings = namespace.bindingsFrom(exchange.getName());
            if (!bindings.isEmpty()) {
                Indexed indexed = indexes.computeIfAbsent(
                        new Source(namespace.name(), exchange.getName(), exchange.getType()),
                        source -> new Indexed(source.type));
                if (indexed.bindings != bindings) {
                    indexed.update(namespace, exchange.getName());
                }
                if (indexed.bindings != bindings) {
                    return false;
                }
                indexed.index.match(keys, message.headers(), this);
                if (indexed.bindings != bindings) {
                    return false;
                }
            }
            TypedValue alternate =
                    hasMatched ? null : exchange.getArgumentsMap().get(ALTERNATE);
            if (alternate != null && alternate.getText().isEmpty()) {
                keys.forEach(this::deliver);
            } else if (alternate != null) {
                reach(alternate.getText().toStringUtf8());
            }
            return true;
        }

        @Override
        public void accept(Binding binding) {
            // A binding can be older than the temporary topic that has its key.
            if (!MessageSelector.ofBinding(binding).matches(message) || QueueOwners.leavesOwner(namespace, binding)) {
                return;
            }
            hasMatched = true;
            if (!binding.hasQueue()) {
                reach(binding.getExchange());
            } else if (reachesSubscribers || !isOfSubscriber(binding)) {
                deliver(binding.getQueue());
            }
        }

        private boolean isOfSubscriber(Binding binding) {
            DeclaredQueue queue = namespace.queue(binding.getQueue());
            return ExchangeAccess.isOfSubjects(namespace.name(), binding.getSource())
                    && queue != null
                    && QueueOwners.isPrivate(queue.getDeclaration());
        }

        private void deliver(String name) {
            DeclaredQueue queue = seenQueues.add(name) ? namespace.queue(name) : null;
            if (queue != null) {
                found.add(queue);
            }
        }
    }
}
