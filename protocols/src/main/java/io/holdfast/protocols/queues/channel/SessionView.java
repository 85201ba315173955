package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.DeclaredView;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.v1.Action;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueDeclaration;
import java.util.List;
import java.util.function.Supplier;

/** Shows a session the {@link Topology} of its namespace. */
record SessionView(Topology topology, AccessControl access, Supplier<RequestContext> contexts, String namespace)
        implements DeclaredView {
    @Override
    public boolean hasQueue(String name) {
        return topology.queue(namespace, name) != null;
    }

    @Override
    public List<Binding> bindingsTo(String queue) {
        Namespace known = topology.view().get(namespace);
        return known == null ? List.of() : known.bindingsTo(queue);
    }

    @Override
    public boolean mayPublishTo(String queue) {
        return access.may(contexts.get().principal(), ExchangeAccess.toPublish(namespace, "", queue));
    }

    @Override
    public Runnable watch(String prefix, Watcher watcher) {
        Principal user = contexts.get().principal();
        Topology.Listener listener = new Topology.Listener() {
            @Override
            public void added(DeclaredQueue queue) {
                report(queue, true);
            }

            @Override
            public void removed(DeclaredQueue queue) {
                report(queue, false);
            }

            private void report(DeclaredQueue queue, boolean exists) {
                QueueDeclaration declaration = queue.getDeclaration();
                if (declaration.getName().startsWith(prefix)
                        && declaration.getNamespace().equals(namespace)
                        && access.may(user, ExchangeAccess.queue(Action.ACTION_PUBLISH, queue))) {
                    watcher.changed(declaration.getName(), exists);
                }
            }
        };
        topology.listen(listener);
        return () -> topology.unlisten(listener);
    }
}
