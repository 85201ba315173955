package io.holdfast.consensus.metadata;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.RemovedRoutesSection;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The bindings and exchanges that were removed while records may have waited for them. Only the relay sees them, and only for the records
 * that were accepted before their removal (docs/design/subjects.md). Immutable.
 *
 * @param all the newest first
 * @param version of the last removal, also after its routes are forgotten
 */
public record RemovedRoutes(List<RemovedRoute> all, long version) implements MetadataSection {
    static final RemovedRoutes EMPTY = new RemovedRoutes(List.of(), 0);

    static RemovedRoutes of(MetadataImageRow snapshot) {
        RemovedRoutesSection section = snapshot.getRemovedRoutes();
        return new RemovedRoutes(section.getRoutesList(), section.getVersion());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        if (version != 0) {
            snapshot.getRemovedRoutesBuilder().addAllRoutes(all).setVersion(version);
        }
    }

    /** Those that were removed after a version, the newest first. */
    public List<RemovedRoute> after(long known) {
        return all.stream().takeWhile(route -> route.getVersion() > known).toList();
    }

    long bytes() {
        return all.stream().mapToLong(RemovedRoute::getSerializedSize).sum();
    }

    /** What a command has removed on the way from subjects to the logged queues that are left. It may include more. */
    public static List<RemovedRoute> between(MetadataImage before, MetadataImage after) {
        Namespace old = before.namespaces().root();
        Namespace now = after.namespaces().root();
        List<RemovedRoute> removed = new ArrayList<>();
        boolean reachesAll = before.removedRoutes().reachOtherExchanges(old);
        now.bindings().diff(old.bindings(), (gone, added) -> {
            if (gone != null
                    && added == null
                    && (reachesAll || gone.getSource().equals(Namespace.SUBJECTS))
                    && isDurable(gone, now)) {
                removed.add(route(after).setBinding(gone).build());
            }
        });
        now.exchanges().diff(old.exchanges(), (gone, added) -> {
            if (gone != null && added == null && reachesAll) {
                removed.add(route(after).setExchange(gone).build());
            }
        });
        return removed;
    }

    private boolean reachOtherExchanges(Namespace root) {
        // Bindings to exchanges come first.
        Binding first = Iterables.getFirst(root.bindingsFrom(Namespace.SUBJECTS).values(), null);
        return (first != null && first.hasExchange())
                || all.stream().anyMatch(route -> route.getBinding().hasExchange());
    }

    private static boolean isDurable(Binding binding, Namespace root) {
        DeclaredQueue queue = root.queue(binding.getQueue());
        return !binding.hasQueue() || (queue != null && queue.hasLogged());
    }

    private static RemovedRoute.Builder route(MetadataImage after) {
        return RemovedRoute.newBuilder().setVersion(after.version());
    }

    /**
     * Adds routes of one version. A binding that is removed again and again needs only its last row. Those of deleted queues go, because a
     * new queue can get the name.
     */
    RemovedRoutes with(List<RemovedRoute> added, Namespace root) {
        Set<Binding> repeated = added.stream().map(RemovedRoute::getBinding).collect(Collectors.toSet());
        List<RemovedRoute> rows = new ArrayList<>(added);
        all.stream()
                .filter(route -> route.hasExchange()
                        || (!repeated.contains(route.getBinding()) && isDurable(route.getBinding(), root)))
                .forEach(rows::add);
        return new RemovedRoutes(
                List.copyOf(rows), added.isEmpty() ? version : added.get(0).getVersion());
    }
}
