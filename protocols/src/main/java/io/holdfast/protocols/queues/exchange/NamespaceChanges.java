package io.holdfast.protocols.queues.exchange;

import static io.holdfast.v1.Action.ACTION_CREATE;
import static io.holdfast.v1.Action.ACTION_DELETE;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.DeclaredQueue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and deletes namespaces, the virtual hosts of AMQP and STOMP. Methods throw or fail with a {@link Refusal}. Any thread; no method
 * blocks.
 */
final class NamespaceChanges {
    /** The deletion of each topic copies the list of topics, and the metadata group does nothing else meanwhile. */
    private static final int LOGGED_AT_ONCE_MAX = 100;

    private final AccessControl access;
    private final TopologyChanges changes;

    NamespaceChanges(NodeContext node, Topology topology) {
        this.access = node.access();
        this.changes = topology.changes();
    }

    CompletableFuture<Boolean> declare(RequestContext context, String name) {
        access.check(context, "DeclareNamespace", List.of(Need.cluster(ACTION_CREATE), all(ACTION_CREATE, name)));
        TopologyLimits.checkName("name of the namespace", name);
        return changes.run(context, image -> {
            if (image.namespaces().get(name) != null) {
                return TopologyStep.unchanged();
            }
            TopologyLimits.checkNewNamespace(image, name);
            return TopologyStep.change(TopologyChanges.in(name).setCreateNamespace(true));
        });
    }

    CompletableFuture<Boolean> delete(RequestContext context, String name) {
        access.check(
                context,
                "DeleteNamespace",
                List.of(
                        Need.cluster(ACTION_DELETE),
                        all(ACTION_DELETE, name),
                        ExchangeAccess.allQueues(ACTION_DELETE, name)));
        if (name.equals(DeclaredNames.ROOT)) {
            throw Refusal.invalid("name another namespace: '/' cannot be deleted");
        }
        return changes.run(context, image -> {
            Namespace namespace = image.namespaces().get(name);
            if (namespace == null) {
                return TopologyStep.unchanged();
            }
            List<DeclaredQueue> logged = namespace.queues().values().stream()
                    .filter(DeclaredQueue::hasLogged)
                    .limit(LOGGED_AT_ONCE_MAX)
                    .toList();
            return logged.isEmpty()
                    ? TopologyStep.change(TopologyChanges.in(name).setDeleteNamespace(true))
                    : new TopologyStep.First<>(QueueRemoval.command(logged).build());
        });
    }

    private static Need all(Action action, String namespace) {
        return ExchangeAccess.exchange(action, namespace, "*");
    }
}
