package io.holdfast.cli.copy;

import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.BackupCut;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirroredTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Declares the queues of read-only topics, with their bindings, and with all exchanges of their namespaces, since any of these can lead to
 * them. It deletes only bindings that a live original lacks, and that lead to these queues and to no others. A standby
 * also loses those that lead to no queue. For one pass.
 */
final class DeclarationCopy {
    private final HoldfastClient client;
    private final CopyFailures failures;
    private final Consumer<String> notes;
    /** The topic of each queue. */
    private final Map<Name, String> topics = new HashMap<>();
    /** The topic that gets the failures of a namespace. */
    private final Map<String, String> byNamespace = new HashMap<>();

    private final @Nullable String anyTopic;
    private final List<DeclaredQueue> wanted = new ArrayList<>();
    private final List<DeclaredQueue> present = new ArrayList<>();

    DeclarationCopy(HoldfastClient client, List<CopiedTopic> copies, CopyFailures failures, Consumer<String> notes) {
        this.client = client;
        this.failures = failures;
        this.notes = notes;
        anyTopic = copies.isEmpty() ? null : copies.get(0).name();
        for (CopiedTopic topic : copies) {
            present.addAll(declared(topic.to()));
            for (DeclaredQueue queue : declared(topic.from())) {
                wanted.add(queue);
                topics.put(Name.of(queue.declaration()), topic.name());
                byNamespace.putIfAbsent(queue.declaration().namespace(), topic.name());
            }
        }
    }

    private static List<DeclaredQueue> declared(MirroredTopic topic) {
        return topic.queueGroups().stream()
                .map(BackupCut.Queue::declared)
                .filter(Objects::nonNull)
                .toList();
    }

    /** With more than some topics, it also copies the namespaces that have none of the queues. */
    void run(Original original, StateCopy.Scope scope) {
        boolean isWhole = scope != StateCopy.Scope.TOPICS;
        Declarations from = isWhole || !wanted.isEmpty() ? original.declarations(wanted) : Declarations.none();
        if (from.isEmpty()) {
            return;
        }
        if (isWhole) {
            from.namespaces().forEach(name -> byNamespace.putIfAbsent(name, CopyFailures.NO_TOPIC));
        }
        Declarations to = Declarations.of(client.exchanges(), present);
        add(from, to);
        if (original.isLive()) {
            removeBindings(from, to, scope == StateCopy.Scope.STANDBY);
        }
    }

    private void add(Declarations from, Declarations to) {
        ExchangeAdmin cluster = client.exchanges();
        Sets.difference(byNamespace.keySet(), to.namespaces()).stream()
                .filter(name -> !name.equals(ExchangeAdmin.DEFAULT_NAMESPACE))
                .forEach(name ->
                        attempt(byNamespace.get(name), "namespace " + name, () -> cluster.declareNamespace(name)));
        Sets.difference(from.exchanges().entrySet(), to.exchanges().entrySet())
                .forEach(one -> attempt(
                        byNamespace.get(one.getKey().namespace()),
                        "exchange " + one.getKey(),
                        () -> cluster.declare(one.getValue())));
        for (DeclaredQueue queue : wanted) {
            Name name = Name.of(queue.declaration());
            if (!queue.declaration().equals(to.queues().get(name))) {
                attempt(topics.get(name), "queue " + name, () -> declare(queue));
            }
        }
        for (Binding binding : Sets.difference(from.bindings(), to.bindings())) {
            attempt(
                    isToQueue(binding) ? topics.get(Name.destination(binding)) : byNamespace.get(binding.namespace()),
                    "the binding of " + Declarations.text(binding),
                    () -> cluster.bind(binding));
        }
    }

    /** Fails if its group was not copied. The queue would get a new one, with other settings. */
    private void declare(DeclaredQueue queue) {
        client.queueGroups().get(Objects.requireNonNull(queue.topic()), Objects.requireNonNull(queue.group()));
        client.backups().restoreQueue(queue.declaration(), queue.ownsTopic());
    }

    private void removeBindings(Declarations from, Declarations to, boolean isStandby) {
        Multimap<Name, Binding> bySource = Multimaps.index(Sets.union(from.bindings(), to.bindings()), Name::source);
        Traverser<Binding> routes =
                Traverser.forGraph(one -> isToQueue(one) ? List.of() : bySource.get(Name.destination(one)));
        for (Binding binding : Sets.difference(to.bindings(), from.bindings())) {
            List<Name> queues = Streams.stream(routes.breadthFirst(binding))
                    .filter(DeclarationCopy::isToQueue)
                    .map(Name::destination)
                    .toList();
            if (!queues.isEmpty()) {
                remove(binding, queues);
            } else if (isStandby && anyTopic != null && isStillReadOnly(anyTopic)) {
                unbind(CopyFailures.NO_TOPIC, binding); // the next queue of its exchange would get messages through it
            }
        }
    }

    private static boolean isToQueue(Binding binding) {
        return binding.destinationType() == DestinationType.QUEUE;
    }

    /** @param queues to which this binding leads, which the source lacks */
    private void remove(Binding binding, List<Name> queues) {
        List<String> mirrors =
                queues.stream().map(topics::get).filter(Objects::nonNull).toList();
        if (mirrors.isEmpty()) {
            return;
        }
        if (mirrors.size() < queues.size()) {
            notes.accept("the source lacks the binding of " + Declarations.text(binding)
                    + ". It stays, because it also leads to queues that are not copied");
        } else if (mirrors.stream().allMatch(this::isStillReadOnly)) {
            unbind(mirrors.get(0), binding);
        }
    }

    private void unbind(String topic, Binding binding) {
        failures.attempt(
                topic,
                "the removal of the binding of " + Declarations.text(binding),
                () -> client.exchanges().unbind(binding));
    }

    /** After a promotion during this round, the binding could be that of a client. */
    private boolean isStillReadOnly(String topic) {
        return client.mirrors().describe(topic).status().isReadOnly();
    }

    /** @param topic null if the change concerns no copy */
    private void attempt(@Nullable String topic, String what, Runnable change) {
        if (topic != null) {
            failures.attempt(topic, what, change);
        }
    }
}
