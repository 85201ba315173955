package io.holdfast.cli.declare;

import com.google.common.collect.Sets;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.cli.declare.DeclaredChanges.Change;
import io.holdfast.cli.declare.DeclaredChanges.ImpossibleChangeException;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueDeclaration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The changes that give a cluster the declarations of a file. An exchange or a queue that exists cannot be changed. */
final class DeclarationChanges {
    private final ExchangeAdmin cluster;
    private final Declarations present;
    private final List<Change> changes = new ArrayList<>();
    /** With those whose check has passed, so that a plan knows which bindings are possible. */
    private final Set<Name> exchanges;

    private final Set<Name> queues;
    private int unchanged;

    private DeclarationChanges(ExchangeAdmin cluster) {
        this.cluster = cluster;
        this.present = Declarations.of(cluster, cluster.queues(ExchangeAdmin.ALL_NAMESPACES));
        this.exchanges = new HashSet<>(present.exchanges().keySet());
        this.queues = new HashSet<>(present.queues().keySet());
    }

    static DeclarationChanges between(ExchangeAdmin cluster, Declarations wanted) {
        DeclarationChanges found = new DeclarationChanges(cluster);
        wanted.namespaces().forEach(found::namespace);
        wanted.exchanges().forEach(found::exchange);
        wanted.queues().forEach(found::queue);
        wanted.bindings().forEach(found::binding);
        return found;
    }

    /** In an order in which they can be made. */
    List<Change> changes() {
        return changes;
    }

    int unchanged() {
        return unchanged;
    }

    private void namespace(String name) {
        if (name.equals(ExchangeAdmin.DEFAULT_NAMESPACE)) {
            return;
        }
        if (present.namespaces().contains(name)) {
            unchanged++;
        } else {
            Declarations.STANDARD_EXCHANGES.forEach(exchange -> exchanges.add(new Name(name, exchange)));
            changes.add(new Change("create namespace " + name, () -> {}, () -> cluster.declareNamespace(name)));
        }
    }

    private void exchange(Name name, Exchange wanted) {
        Exchange existing = present.exchanges().get(name);
        String what = "exchange " + name + DeclarationText.text(DeclarationText.settings(wanted));
        if (existing == null) {
            Runnable check = () -> {
                validate(name, () -> cluster.validate(wanted));
                exchanges.add(name);
            };
            changes.add(new Change("create " + what, check, () -> cluster.declare(wanted)));
        } else {
            compare(what, existing.equals(wanted), () -> {
                cluster.validate(wanted);
                checkSame(existing.presetArguments(), existing.arguments(), wanted.arguments());
            });
        }
    }

    private void queue(Name name, QueueDeclaration wanted) {
        QueueDeclaration existing = present.queues().get(name);
        String what = "queue " + name + DeclarationText.text(DeclarationText.settings(wanted));
        if (existing == null) {
            Runnable check = () -> {
                if (name.name().isEmpty()) {
                    throw new ImpossibleChangeException("give it a name");
                }
                validate(name, () -> cluster.validate(wanted));
                queues.add(name);
            };
            changes.add(new Change("create " + what, check, () -> cluster.declare(wanted)));
        } else {
            compare(what, existing.equals(wanted), () -> {
                cluster.validate(wanted);
                checkSame(existing.presetArguments(), existing.arguments(), wanted.arguments());
            });
        }
    }

    private void validate(Name name, Runnable call) {
        try {
            call.run();
        } catch (HoldfastException e) {
            // In a plan, the namespace is not created.
            if (e.reason() != ErrorReason.NAMESPACE_NOT_FOUND
                    || present.namespaces().contains(name.namespace())) {
                throw e;
            }
        }
    }

    /** @param check throws unless the declarations are equivalent. The node knows which arguments have no effect */
    private void compare(String what, boolean isEqual, Runnable check) {
        try {
            if (!isEqual) {
                check.run();
            }
            unchanged++;
        } catch (HoldfastException | ImpossibleChangeException e) {
            Runnable refusal = () -> {
                throw e;
            };
            changes.add(new Change("update " + what, refusal, refusal));
        }
    }

    /** The node does not compare preset arguments. */
    private static void checkSame(
            Set<String> preset, Map<String, @Nullable Object> existing, Map<String, @Nullable Object> wanted) {
        for (String name : Sets.intersection(preset, wanted.keySet())) {
            if (!Objects.equals(existing.get(name), wanted.get(name))) {
                throw new ImpossibleChangeException(
                        "delete it first: its " + name + " is " + existing.get(name) + ", not " + wanted.get(name));
            }
        }
    }

    private void binding(Binding wanted) {
        if (present.bindings().contains(wanted)) {
            unchanged++;
            return;
        }
        boolean toQueue = wanted.destinationType() == DestinationType.QUEUE;
        Runnable check = () -> {
            checkHas(exchanges, "exchange", Name.source(wanted));
            checkHas(toQueue ? queues : exchanges, toQueue ? "queue" : "exchange", Name.destination(wanted));
        };
        changes.add(new Change("bind " + Declarations.text(wanted), check, () -> cluster.bind(wanted)));
    }

    private static void checkHas(Set<Name> names, String kind, Name name) {
        if (!names.contains(name)) {
            throw new ImpossibleChangeException("declare " + kind + " " + name + " first");
        }
    }
}
