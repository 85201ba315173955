package io.holdfast.cli.copy;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.BackupCut;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Declares the queues of read-only topics, with their bindings, and with all exchanges of their namespaces, since any of these can lead to
 * them. A mirror first deletes those that are {@link Outdated}. For one pass.
 */
final class DeclarationCopy {
    private static final String ALTERNATE = "alternate-exchange";

    private final HoldfastClient client;
    private final ExchangeAdmin cluster;
    private final CopyFailures failures;
    private final Outdated outdated;
    /** The topic of each queue of the original. */
    private final Map<Name, CopiedTopic> topics = new HashMap<>();
    /** The topic that gets the failures of a namespace. */
    private final Map<String, String> byNamespace = new HashMap<>();

    private final Map<Name, DeclaredQueue> wanted = new LinkedHashMap<>();
    private final Map<Name, DeclaredQueue> present = new HashMap<>();

    DeclarationCopy(HoldfastClient client, List<CopiedTopic> copies, CopyFailures failures, Outdated outdated) {
        this.client = client;
        this.failures = failures;
        this.outdated = outdated;
        cluster = client.exchanges();
        for (CopiedTopic topic : copies) {
            present.putAll(declared(topic.to()));
            declared(topic.from()).forEach((name, queue) -> {
                wanted.put(name, queue);
                topics.put(name, topic);
                byNamespace.putIfAbsent(name.namespace(), topic.name());
            });
        }
    }

    private static Map<Name, DeclaredQueue> declared(MirroredTopic topic) {
        return Maps.uniqueIndex(
                topic.queueGroups().stream()
                        .map(BackupCut.Queue::declared)
                        .filter(Objects::nonNull)
                        .toList(),
                queue -> Name.of(queue.declaration()));
    }

    /** With more than some topics, it also copies the namespaces that have none of the queues. */
    void run(Original original, StateCopy.Scope scope) {
        boolean isWhole = scope != StateCopy.Scope.TOPICS;
        if (!isWhole && wanted.isEmpty()) {
            return;
        }
        Declarations from = original.declarations(List.copyOf(wanted.values()));
        if (from.isEmpty() && scope != StateCopy.Scope.STANDBY) {
            return;
        }
        if (isWhole) {
            from.namespaces().forEach(name -> byNamespace.putIfAbsent(name, CopyFailures.NO_TOPIC));
        }
        Declarations to = ofTarget();
        // A deletion takes bindings with it, and the exchanges that end with them.
        add(from, original.isLive() && deleteOutdated(from, to) ? ofTarget() : to);
    }

    private Declarations ofTarget() {
        return Declarations.of(cluster, List.copyOf(present.values()));
    }

    private boolean deleteOutdated(Declarations from, Declarations to) {
        Routes routes = new Routes(from, to);
        Supplier<List<DeclaredQueue>> queues = Suppliers.memoize(() -> cluster.queues(ExchangeAdmin.ALL_NAMESPACES));
        boolean ofBindings = outdated.delete(
                new Simple<Binding>(one -> "the binding of " + Declarations.text(one), routes::served, cluster::unbind),
                Maps.asMap(from.bindings(), one -> one),
                Maps.asMap(to.bindings(), one -> one));
        boolean ofQueues = outdated.delete(new Queues(), wanted, Map.copyOf(present));
        boolean ofExchanges = outdated.delete(
                new Simple<Exchange>(
                        one -> "exchange " + Name.of(one),
                        one -> routes.served(Name.of(one)),
                        one -> cluster.deleteExchange(one.namespace(), one.name(), false)),
                Maps.filterKeys(from.exchanges(), name -> byNamespace.containsKey(name.namespace())),
                Maps.filterKeys(to.exchanges(), name -> !Declarations.STANDARD_EXCHANGES.contains(name.name())));
        boolean ofNamespaces = outdated.delete(
                new Simple<String>(
                        name -> "namespace " + name,
                        name -> queues.get().stream()
                                .filter(queue -> queue.declaration().namespace().equals(name))
                                .map(queue -> Outdated.OWN)
                                .toList(),
                        cluster::deleteNamespace),
                Maps.asMap(from.namespaces(), name -> name),
                Maps.asMap(to.namespaces(), name -> name));
        return ofBindings || ofQueues || ofExchanges || ofNamespaces;
    }

    private void add(Declarations from, Declarations to) {
        Sets.difference(byNamespace.keySet(), to.namespaces()).stream()
                .filter(name -> !name.equals(ExchangeAdmin.DEFAULT_NAMESPACE))
                .forEach(name ->
                        attempt(byNamespace.get(name), "namespace " + name, () -> cluster.declareNamespace(name)));
        Sets.difference(from.exchanges().entrySet(), to.exchanges().entrySet())
                .forEach(one -> attempt(
                        byNamespace.get(one.getKey().namespace()),
                        "exchange " + one.getKey(),
                        () -> cluster.declare(one.getValue())));
        wanted.forEach((name, queue) -> {
            if (!queue.declaration().equals(to.queues().get(name))) {
                attempt(topicOf(name), "queue " + name, () -> declare(queue));
            }
        });
        for (Binding binding : Sets.difference(from.bindings(), to.bindings())) {
            attempt(
                    isToQueue(binding) ? topicOf(Name.destination(binding)) : byNamespace.get(binding.namespace()),
                    "the binding of " + Declarations.text(binding),
                    () -> cluster.bind(binding));
        }
    }

    /** Fails if its group was not copied. The queue would get a new one, with other settings. */
    private void declare(DeclaredQueue queue) {
        client.queueGroups().get(Objects.requireNonNull(queue.topic()), Objects.requireNonNull(queue.group()));
        client.backups().restoreQueue(queue.declaration(), queue.ownsTopic());
    }

    private static boolean isToQueue(Binding binding) {
        return binding.destinationType() == DestinationType.QUEUE;
    }

    private @Nullable String topicOf(Name queue) {
        CopiedTopic topic = topics.get(queue);
        return topic == null ? null : topic.name();
    }

    private String servedBy(Name queue) {
        return Objects.requireNonNullElse(topicOf(queue), Outdated.OWN);
    }

    /** @param topic null if the change concerns no copy */
    private void attempt(@Nullable String topic, String what, Runnable change) {
        if (topic != null) {
            failures.attempt(topic, what, change);
        }
    }

    private record Simple<T>(Function<T, String> name, Function<T, Collection<String>> served, Consumer<T> deletion)
            implements Outdated.Kind<T> {
        @Override
        public String text(T declaration) {
            return name.apply(declaration);
        }

        @Override
        public Collection<String> serves(T present) {
            return served.apply(present);
        }

        @Override
        public void delete(T present) {
            deletion.accept(present);
        }
    }

    /** A queue ends with its group, which leaves the records in the topic. */
    private final class Queues implements Outdated.Kind<DeclaredQueue> {
        @Override
        public String text(DeclaredQueue queue) {
            return "queue " + Name.of(queue.declaration());
        }

        @Override
        public Collection<String> serves(DeclaredQueue queue) {
            return List.of(servedBy(Name.of(queue.declaration())));
        }

        @Override
        public boolean isSame(DeclaredQueue original, DeclaredQueue copy) {
            return original.declaration().equals(copy.declaration()) && original.ownsTopic() == copy.ownsTopic();
        }

        @Override
        public void delete(DeclaredQueue queue) {
            CopiedTopic topic = Objects.requireNonNull(topics.get(Name.of(queue.declaration())));
            client.queueGroups().delete(topic.name(), Objects.requireNonNull(queue.group()));
            present.remove(Name.of(queue.declaration()));
            new QueueCopy(client, new CopiedTopic(topic.from(), client.mirrors().describe(topic.name()))).run(failures);
        }
    }

    /** Where the exchanges of both sides lead. */
    private final class Routes {
        private final Multimap<Name, Name> toQueues =
                MultimapBuilder.hashKeys().hashSetValues().build();
        private final Multimap<Name, Name> toExchanges =
                MultimapBuilder.hashKeys().hashSetValues().build();

        Routes(Declarations from, Declarations to) {
            for (Declarations side : List.of(from, to)) {
                side.bindings()
                        .forEach(one ->
                                (isToQueue(one) ? toQueues : toExchanges).put(Name.source(one), Name.destination(one)));
                side.exchanges().forEach((name, exchange) -> {
                    if (exchange.arguments().get(ALTERNATE) instanceof String alternate) {
                        toExchanges.put(name, new Name(name.namespace(), alternate));
                    }
                });
            }
        }

        Collection<String> served(Binding binding) {
            Name destination = Name.destination(binding);
            return isToQueue(binding) ? List.of(servedBy(destination)) : served(destination);
        }

        Collection<String> served(Name exchange) {
            return Streams.stream(Traverser.<Name>forGraph(toExchanges::get).breadthFirst(exchange))
                    .flatMap(one -> toQueues.get(one).stream())
                    .map(DeclarationCopy.this::servedBy)
                    .toList();
        }
    }
}
