package io.holdfast.protocols.queues.exchange;

import static io.holdfast.v1.Action.ACTION_CONSUME;
import static io.holdfast.v1.Action.ACTION_CREATE;
import static io.holdfast.v1.Action.ACTION_DELETE;
import static io.holdfast.v1.Action.ACTION_DESCRIBE;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.BindingKey;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.DeleteExchangeCommand;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.QueueOwners;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Declares and deletes exchanges and bindings for AMQP, STOMP and the API, with the permissions that each step needs. Methods throw or fail
 * with a {@link Refusal}. Any thread; no method blocks.
 */
final class ExchangeChanges {
    private final AccessControl access;
    private final StateMemory memory;
    private final Topology topology;
    private final TopologyChanges changes;

    ExchangeChanges(NodeContext node, Topology topology) {
        this.access = node.access();
        this.memory = node.memory().state();
        this.topology = topology;
        this.changes = topology.changes();
    }

    CompletableFuture<Exchange> declare(RequestContext context, Exchange asked, boolean isPlanOnly) {
        DeclarationRules.checkNotDefault(asked.getName());
        Need create = ExchangeAccess.exchange(ACTION_CREATE, asked.getNamespace(), asked.getName());
        access.checkQuietly(context, "DeclareExchange", List.of(create));
        Exchange exchange = DeclarationRules.checked(asked);
        return changes.run(context, image -> {
            Exchange existing =
                    TopologyLookups.namespace(image, exchange.getNamespace()).exchange(exchange.getName());
            if (existing != null) {
                DeclarationRules.checkEquivalent(existing, exchange);
                return new TopologyStep.Done<>(existing);
            }
            DeclarationRules.checkNotReserved("exchange", exchange.getName());
            TopologyLimits.checkRoom(image, memory);
            List<Need> needs = new ArrayList<>(List.of(create));
            String alternate = DeclarationRules.alternate(exchange);
            if (alternate != null) {
                needs.add(ExchangeAccess.exchange(ACTION_CONSUME, exchange.getNamespace(), exchange.getName()));
                needs.addAll(ExchangeAccess.toForward(exchange.getNamespace(), alternate, null));
            }
            access.check(context, "DeclareExchange", needs);
            return isPlanOnly
                    ? new TopologyStep.Done<>(exchange)
                    : new TopologyStep.Last<>(
                            TopologyChanges.in(exchange.getNamespace())
                                    .setCreateExchange(exchange)
                                    .build(),
                            reply -> exchange);
        });
    }

    CompletableFuture<Exchange> get(RequestContext context, String namespace, String name) {
        access.check(context, "GetExchange", ExchangeAccess.exchange(ACTION_DESCRIBE, namespace, name));
        return topology.findExchange(namespace, name);
    }

    CompletableFuture<Boolean> delete(
            RequestContext context, String namespace, String name, boolean ifUnused, boolean planOnly) {
        DeclarationRules.checkNotDefault(name);
        DeclarationRules.checkNotReserved("exchange", name);
        access.check(context, "DeleteExchange", ExchangeAccess.exchange(ACTION_DELETE, namespace, name));
        return changes.run(context, image -> {
            Namespace found = TopologyLookups.namespace(image, namespace);
            if (ifUnused && !found.bindingsFrom(name).isEmpty()) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_IN_USE,
                        "remove its bindings first: " + TopologyLookups.describe("exchange", namespace, name)
                                + " is in use",
                        Map.of("exchange", name));
            }
            return found.exchange(name) == null || planOnly
                    ? TopologyStep.unchanged()
                    : TopologyStep.change(TopologyChanges.in(namespace)
                            .setDeleteExchange(DeleteExchangeCommand.newBuilder()
                                    .setName(name)
                                    .setIfUnused(ifUnused)));
        });
    }

    CompletableFuture<Void> checkMayBind(RequestContext context, Binding binding) {
        checked(context, "Bind", binding);
        return topology.findExchange(binding.getNamespace(), binding.getSource())
                .thenAccept(source -> DeclarationRules.checkFits(binding, source));
    }

    CompletableFuture<Boolean> bind(RequestContext context, Binding binding, long connection) {
        List<Need> needs = checked(context, "Bind", binding);
        return changes.run(context, image -> {
            Namespace namespace = TopologyLookups.namespace(image, binding.getNamespace());
            MessageSelector.ofBinding(binding); // refuses an invalid selector
            DeclarationRules.checkFits(binding, TopologyLookups.exchange(namespace, binding.getSource()));
            if (binding.hasQueue()) {
                checkUsable(context, "Bind", queueOf(image, namespace, binding), connection);
            } else {
                TopologyLookups.exchange(namespace, binding.getExchange());
            }
            if (QueueOwners.leavesOwner(namespace, binding)) {
                String reason =
                        "choose another key: only the private queues of its owner can read the temporary topic '"
                                + binding.getKey() + "'";
                access.auditRefusal(context, "Bind", reason);
                throw Refusal.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, reason);
            }
            if (namespace.bindings().get(BindingKey.of(binding)) != null) {
                return TopologyStep.unchanged();
            }
            TopologyLimits.checkRoom(image, memory);
            audit(context, "Bind", needs, namespace, binding);
            return TopologyStep.change(TopologyChanges.in(namespace.name()).setBind(binding));
        });
    }

    /** A user may send replies to the generated queue of another, but can neither see it nor change its bindings. */
    private void checkUsable(RequestContext context, String call, DeclaredQueue queue, long connection) {
        topology.hosts().usable(queue, connection);
        access.check(context, call, ExchangeAccess.queue(ACTION_DESCRIBE, queue));
    }

    private static DeclaredQueue queueOf(MetadataImage image, Namespace namespace, Binding binding) {
        DeclaredQueue queue = TopologyLookups.queueOrGroup(image, namespace.name(), binding.getQueue());
        if (namespace.queue(binding.getQueue()) == null) {
            throw Refusal.invalid(
                    "declare and bind the queue '" + queue.getLogged().getTopic() + "' instead: '" + binding.getQueue()
                            + "' is a group of that topic, and has no bindings of its own");
        }
        return queue;
    }

    CompletableFuture<Boolean> unbind(RequestContext context, Binding binding, long connection) {
        List<Need> needs = checked(context, "Unbind", binding);
        return changes.run(context, image -> {
            Namespace namespace = TopologyLookups.namespace(image, binding.getNamespace());
            DeclaredQueue queue = binding.hasQueue() ? namespace.queue(binding.getQueue()) : null;
            if (queue != null && !topology.hosts().hasEnded(queue)) {
                checkUsable(context, "Unbind", queue, connection);
            }
            if (namespace.bindings().get(BindingKey.of(binding)) == null) {
                return TopologyStep.unchanged();
            }
            audit(context, "Unbind", needs, namespace, binding);
            return TopologyStep.change(TopologyChanges.in(namespace.name()).setUnbind(binding));
        });
    }

    private List<Need> checked(RequestContext context, String call, Binding binding) {
        DeclarationRules.check(binding);
        List<Need> needs = ExchangeAccess.toBind(binding);
        access.check(context, call, needs);
        return needs;
    }

    /** The bindings of temporary queues come and go like subscriptions, and would flood the log. */
    private void audit(RequestContext context, String call, List<Need> needs, Namespace namespace, Binding binding) {
        DeclaredQueue queue = binding.hasQueue() ? namespace.queue(binding.getQueue()) : null;
        if (queue == null || queue.hasLogged()) {
            access.audit(context, call, needs);
        }
    }
}
