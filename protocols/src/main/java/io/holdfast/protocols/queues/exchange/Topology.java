package io.holdfast.protocols.queues.exchange;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Namespaces;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.consensus.topology.TrackedMap;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of the exchanges, queues and bindings of AMQP and STOMP. It checks no permissions. Names of namespaces are as
 * {@code DeclaredNames.namespace} returns them. Any thread; no method blocks.
 */
public final class Topology implements AutoCloseable {
    private final NodeContext node;
    private final MetadataRefresh refresh;
    private final QueueHosts hosts;
    private final TopologyChanges changes;
    private final QueueRemoval removal;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Runnable watcher = this::announceIfChanged;
    /** What the listeners know. Changed under the lock of this object. */
    private volatile Namespaces announced;

    /** Hears of changes in their order, one call at a time. It must not block. What comes and goes between two views is left out. */
    public interface Listener {
        default void added(DeclaredQueue queue) {}

        default void removed(DeclaredQueue queue) {}

        /** Comes after the removal of its queues. */
        default void removed(Namespace namespace) {}
    }

    public Topology(NodeContext node) {
        this.node = node;
        this.refresh = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        this.hosts = new QueueHosts(node.state());
        this.changes = new TopologyChanges(node);
        this.removal = new QueueRemoval(node, changes);
        this.announced = view();
        node.state().watch(watcher);
    }

    /** Immutable, and the same object while nothing in any namespace changes. */
    public Namespaces view() {
        return node.state().image().namespaces();
    }

    public @Nullable DeclaredQueue queue(String namespace, String name) {
        Namespace found = view().get(namespace);
        return found == null ? null : found.queue(name);
    }

    /** Completes when the view has all that was decided before the call. Otherwise it fails with UNAVAILABLE. */
    public CompletableFuture<Void> refreshed() {
        return refresh.refreshed();
    }

    /** Fails with NAMESPACE_NOT_FOUND, or with the advice to raise the feature level. Like each find, it refreshes the view before it fails. */
    public CompletableFuture<Namespace> findNamespace(String name) {
        return find(image -> TopologyLookups.namespace(image, name));
    }

    /** Also finds the default exchange. */
    public CompletableFuture<Exchange> findExchange(String namespace, String name) {
        return find(image -> TopologyLookups.exchange(TopologyLookups.namespace(image, namespace), name));
    }

    /**
     * Also finds any queue group as {@code topic::group}. Fails with QUEUE_NOT_FOUND or QUEUE_LOCKED.
     *
     * @param connection the number of the connection that asks, or {@link QueueHosts#OPERATOR}
     */
    CompletableFuture<DeclaredQueue> findQueue(String namespace, String name, long connection) {
        return find(image -> hosts.usable(TopologyLookups.queueOrGroup(image, namespace, name), connection));
    }

    private <T> CompletableFuture<T> find(Function<MetadataImage, T> lookup) {
        try {
            return CompletableFuture.completedFuture(lookup.apply(node.state().image()));
        } catch (Refusal perhapsOutdated) {
            return refreshed().thenApply(ok -> lookup.apply(node.state().image()));
        }
    }

    /** Deletes a queue on the node's own behalf, unless it is gone. It tries until it succeeds or the node stops, and never fails. */
    public CompletableFuture<Void> delete(DeclaredQueue queue) {
        return removal.remove(List.of(queue));
    }

    /** Deletes the queue of this group, if it has one. */
    public CompletableFuture<Void> deleteQueueOf(GroupRow group) {
        DeclaredQueue queue = view().queueOf(group);
        return queue != null ? delete(queue) : CompletableFuture.completedFuture(null);
    }

    /** The user who has just declared a temporary queue on this node. Further calls return an empty name. */
    public String takeDeclarer(DeclaredQueue queue) {
        return hosts.takeDeclarer(queue.getDeclaration());
    }

    QueueHosts hosts() {
        return hosts;
    }

    TopologyChanges changes() {
        return changes;
    }

    QueueRemoval removal() {
        return removal;
    }

    /** The listener first hears of all present queues, as added ones. */
    public synchronized void listen(Listener listener) {
        listeners.add(listener);
        announced.all().values().forEach(one -> one.queues().values().forEach(listener::added));
    }

    public void unlisten(Listener listener) {
        listeners.remove(listener);
    }

    private void announceIfChanged() {
        if (announced != view()) {
            announce();
        }
    }

    private synchronized void announce() {
        Namespaces now = view();
        now.all().diff(announced.all(), (before, after) -> {
            queuesOf(after).diff(queuesOf(before), this::announce);
            if (before != null && (after == null || after.id() != before.id())) {
                listeners.forEach(listener -> listener.removed(before));
            }
        });
        announced = now;
    }

    private static TrackedMap<String, DeclaredQueue> queuesOf(@Nullable Namespace namespace) {
        return namespace == null ? TrackedMap.empty() : namespace.queues();
    }

    private void announce(@Nullable DeclaredQueue before, @Nullable DeclaredQueue after) {
        if (before != null && after != null && before.getQueueId() == after.getQueueId()) {
            return; // the same row, from a checkpoint
        }
        if (before != null) {
            listeners.forEach(listener -> listener.removed(before));
        }
        if (after != null) {
            listeners.forEach(listener -> listener.added(after));
        }
    }

    @Override
    public void close() {
        node.state().unwatch(watcher);
        removal.stop();
    }
}
