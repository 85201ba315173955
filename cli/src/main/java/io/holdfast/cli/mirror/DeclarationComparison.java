package io.holdfast.cli.mirror;

import com.google.common.collect.Sets;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.BackupCut;
import io.holdfast.client.Binding;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.MirroredTopic;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the declared queues of some topics, their bindings, and the exchanges of their namespaces.
 *
 * @param isWhole whether the other namespaces count too
 */
record DeclarationComparison(List<TopicComparison> topics, boolean isWhole) {
    void compare(ExchangeAdmin source, ExchangeAdmin target, Mismatches found) {
        List<DeclaredQueue> wanted = queues(TopicComparison::from);
        if (wanted.isEmpty() && !isWhole) {
            return;
        }
        Declarations to = Declarations.of(target, queues(TopicComparison::to));
        Declarations from = Declarations.of(source, wanted).lasting();
        Set<String> namespaces = isWhole
                ? from.namespaces()
                : from.queues().keySet().stream().map(Name::namespace).collect(Collectors.toSet());
        namespaces.stream()
                .filter(name -> !name.equals(ExchangeAdmin.DEFAULT_NAMESPACE))
                .forEach(name -> found.comparePresence(
                        "namespace " + name, true, to.namespaces().contains(name)));
        from.queues()
                .forEach((name, queue) -> found.compareSettings(
                        "queue " + name, queue, to.queues().get(name)));
        from.exchanges().forEach((name, exchange) -> {
            if (namespaces.contains(name.namespace())) {
                found.compareSettings(
                        "exchange " + name, exchange, to.exchanges().get(name));
            }
        });
        for (Binding binding : Sets.symmetricDifference(from.bindings(), to.bindings())) {
            boolean isAtSource = from.bindings().contains(binding);
            if (namespaces.contains(binding.namespace()) && (isAtSource || leadsInto(from, binding))) {
                found.comparePresence("the binding of " + Declarations.text(binding), isAtSource, !isAtSource);
            }
        }
    }

    private List<DeclaredQueue> queues(Function<TopicComparison, MirroredTopic> side) {
        return topics.stream()
                .flatMap(topic -> side.apply(topic).queueGroups().stream())
                .map(BackupCut.Queue::declared)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The target can have bindings to queues and exchanges of its own. */
    private static boolean leadsInto(Declarations source, Binding binding) {
        Name destination = Name.destination(binding);
        return binding.destinationType() == Binding.DestinationType.QUEUE
                ? source.queues().containsKey(destination)
                : source.exchanges().containsKey(destination)
                        || source.bindings().stream().map(Name::source).anyMatch(destination::equals);
    }
}
