package io.holdfast.cli.mirror;

import com.google.common.collect.Sets;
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
 * deletes only bindings to these queues. For one round.
 */
final class DeclarationCopy {
    private final HoldfastClient client;
    private final Map<Name, TopicCopy> topics = new HashMap<>();
    private final Map<String, TopicCopy> oneByNamespace = new HashMap<>();
    private final List<DeclaredQueue> wanted = new ArrayList<>();
    private final List<DeclaredQueue> present = new ArrayList<>();

    DeclarationCopy(HoldfastClient client, List<TopicCopy> following) {
        this.client = client;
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
        for (Binding binding : Sets.symmetricDifference(from.bindings(), to.bindings())) {
            boolean isToQueue = binding.destinationType() == DestinationType.QUEUE;
            TopicCopy topic =
                    isToQueue ? topics.get(Name.destination(binding)) : oneByNamespace.get(binding.namespace());
            if (from.bindings().contains(binding)) {
                attempt(topic, "the binding of " + Declarations.text(binding), () -> cluster.bind(binding));
            } else if (isToQueue && topic != null && isStillReadOnly(topic)) {
                attempt(
                        topic,
                        "the removal of the binding of " + Declarations.text(binding),
                        () -> cluster.unbind(binding));
            }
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
