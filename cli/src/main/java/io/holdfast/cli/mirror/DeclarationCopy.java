package io.holdfast.cli.mirror;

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
import org.jspecify.annotations.Nullable;

/**
 * Declares the queues of mirrors, with their bindings, and with all exchanges of their namespaces, since any of these can lead to them. It
 * deletes only bindings that lead to these queues and to no others. For one round.
 */
final class DeclarationCopy {
    private final HoldfastClient client;
    private final Notes notes;
    private final Map<Name, TopicCopy> topics = new HashMap<>();
    private final Map<String, TopicCopy> oneByNamespace = new HashMap<>();
    private final List<DeclaredQueue> wanted = new ArrayList<>();
    private final List<DeclaredQueue> present = new ArrayList<>();

    DeclarationCopy(HoldfastClient client, List<TopicCopy> following, Notes notes) {
        this.client = client;
        this.notes = notes;
        for (TopicCopy topic : following) {
            Lineage both = Objects.requireNonNull(topic.lineage());
            present.addAll(declared(both.to()));
            for (DeclaredQueue queue : declared(both.from())) {
                wanted.add(queue);
                topics.put(Name.of(queue.declaration()), topic);
                oneByNamespace.putIfAbsent(queue.declaration().namespace(), topic);
            }
        }
    }

    private static List<DeclaredQueue> declared(MirroredTopic topic) {
        return topic.queueGroups().stream()
                .map(BackupCut.Queue::declared)
                .filter(Objects::nonNull)
                .toList();
    }

    void run(ExchangeAdmin source) {
        if (wanted.isEmpty()) {
            return;
        }
        ExchangeAdmin cluster = client.exchanges();
        Declarations to = Declarations.of(cluster, present);
        Declarations from = Declarations.of(source, wanted).lasting();
        Sets.difference(oneByNamespace.keySet(), to.namespaces())
                .forEach(name ->
                        attempt(oneByNamespace.get(name), "namespace " + name, () -> cluster.declareNamespace(name)));
        Sets.difference(from.exchanges().entrySet(), to.exchanges().entrySet())
                .forEach(one -> attempt(
                        oneByNamespace.get(one.getKey().namespace()),
                        "exchange " + one.getKey(),
                        () -> cluster.declare(one.getValue())));
        for (DeclaredQueue queue : wanted) {
            Name name = Name.of(queue.declaration());
            if (!queue.declaration().equals(to.queues().get(name))) {
                attempt(
                        topics.get(name),
                        "queue " + name,
                        () -> client.backups().restoreQueue(queue.declaration(), queue.ownsTopic()));
            }
        }
        for (Binding binding : Sets.difference(from.bindings(), to.bindings())) {
            attempt(
                    isToQueue(binding)
                            ? topics.get(Name.destination(binding))
                            : oneByNamespace.get(binding.namespace()),
                    "the binding of " + Declarations.text(binding),
                    () -> cluster.bind(binding));
        }
        Multimap<Name, Binding> bySource = Multimaps.index(Sets.union(from.bindings(), to.bindings()), Name::source);
        Traverser<Binding> routes =
                Traverser.forGraph(one -> isToQueue(one) ? List.of() : bySource.get(Name.destination(one)));
        for (Binding binding : Sets.difference(to.bindings(), from.bindings())) {
            remove(
                    binding,
                    Streams.stream(routes.breadthFirst(binding))
                            .filter(DeclarationCopy::isToQueue)
                            .map(Name::destination)
                            .toList());
        }
    }

    private static boolean isToQueue(Binding binding) {
        return binding.destinationType() == DestinationType.QUEUE;
    }

    /** @param queues to which this binding leads, which the source lacks */
    private void remove(Binding binding, List<Name> queues) {
        List<TopicCopy> mirrors =
                queues.stream().map(topics::get).filter(Objects::nonNull).toList();
        if (mirrors.isEmpty()) {
            return;
        }
        String what = "the binding of " + Declarations.text(binding);
        if (mirrors.size() < queues.size()) {
            notes.once("the source lacks " + what + ". It stays, because it also leads to queues that are not copied");
        } else if (mirrors.stream().allMatch(this::isStillReadOnly)) {
            mirrors.get(0)
                    .attempt("the removal of " + what, () -> client.exchanges().unbind(binding));
        }
    }

    /** After a promotion during this round, the binding could be that of a client. */
    private boolean isStillReadOnly(TopicCopy topic) {
        return client.mirrors()
                .describe(Objects.requireNonNull(topic.target()).name())
                .status()
                .isReadOnly();
    }

    /** @param topic gets a refusal as its problem; null if the change concerns no mirror */
    private static void attempt(@Nullable TopicCopy topic, String what, Runnable change) {
        if (topic != null) {
            topic.attempt(what, change);
        }
    }
}
