package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.QueuePart;
import io.holdfast.cli.declare.DeclarationText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.Exchange;
import io.holdfast.client.QueueDeclaration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The namespaces, exchanges, declared queues and bindings that a restore takes from a backup. */
final class ChosenDeclarations {
    private final Declarations chosen = Declarations.none();

    private final List<String> notes = new ArrayList<>();

    private ChosenDeclarations() {}

    /** With single topics come their queues, the bindings to these queues, and the sources of these bindings. */
    static ChosenDeclarations of(RestoreChoice choice) {
        ChosenDeclarations restore = new ChosenDeclarations();
        Declarations saved = savedIn(choice.groups());
        if (choice.isWhole()) {
            restore.chosen.namespaces().addAll(saved.namespaces());
            saved.exchanges().values().forEach(restore.chosen::add);
        }
        choice.groups().queueGroups().forEach(group -> restore.choose(group, choice, saved));
        for (Binding binding : saved.bindings()) {
            if (binding.destinationType() == DestinationType.QUEUE
                    ? restore.chosen.queues().containsKey(Name.destination(binding))
                    : choice.isWhole()) {
                restore.chosen.add(binding);
                Exchange source = saved.exchanges().get(Name.source(binding));
                if (source != null) { // or it is a standard exchange
                    restore.chosen.add(source);
                }
            }
        }
        return restore;
    }

    static Declarations savedIn(Snapshot backup) {
        Declarations all = Declarations.none();
        ObjectNode namespaces = backup.namespaces();
        if (namespaces != null) {
            DeclarationText.read(namespaces, "the backup of " + backup.time(), all);
        }
        return all;
    }

    private void choose(QueueGroupPart group, RestoreChoice choice, Declarations saved) {
        QueuePart part = group.queue();
        String topic = choice.topics().get(group.topic());
        QueueDeclaration queue = part == null ? null : saved.queues().get(new Name(part.namespace(), part.name()));
        if (part == null || queue == null || topic == null) {
            return;
        }
        if (topic.equals(group.topic())) {
            chosen.add(queue);

        } else {
            notes.add("topic " + topic + " is no declared queue, and has no dead-letter exchange, because it has a new"
                    + " name. Clients of AMQP read it as the queue " + topic + "::" + group.name());
        }
    }

    /** What differs from the backup. */
    List<String> notes() {
        return notes;
    }

    /** A line with the numbers, or none if there are no declarations. */
    List<String> plan() {
        return chosen.isEmpty()
                ? List.of()
                : List.of(chosen.exchanges().size() + " exchanges, "
                        + chosen.queues().size() + " declared queues, "
                        + chosen.bindings().size() + " bindings");
    }

    Declarations all() {
        return chosen;
    }
}
