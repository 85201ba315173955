package io.holdfast.consensus.metadata;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.consensus.topology.TrackedMap;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.NamespaceRow;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.DeclaredQueue;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All namespaces. Each logged queue in them has its topic and its group. Immutable. */
public final class Namespaces implements MetadataSection {
    public static final Namespaces EMPTY =
            new Namespaces(TrackedMap.empty(), TrackedMap.empty()).with(Namespace.create(DeclaredNames.ROOT, 0));

    private final TrackedMap<String, Namespace> byName;
    private final TrackedMap<String, DeclaredQueue> loggedByTopic;

    private Namespaces(TrackedMap<String, Namespace> byName, TrackedMap<String, DeclaredQueue> loggedByTopic) {
        this.byName = byName;
        this.loggedByTopic = loggedByTopic;
    }

    static Namespaces of(MetadataImageRow snapshot) {
        Namespaces all = EMPTY;
        for (NamespaceRow row : snapshot.getNamespacesList()) {
            Namespace namespace = Namespace.of(row);
            all = all.with(namespace);
            for (DeclaredQueue queue : row.getQueuesList()) {
                all = all.indexing(queue);
            }
        }
        return all;
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        if (this != EMPTY) {
            byName.values().forEach(namespace -> snapshot.addNamespaces(namespace.toRow()));
        }
    }

    public @Nullable Namespace get(String name) {
        return byName.get(name);
    }

    /** The namespace {@code /}, which cannot be deleted. */
    public Namespace root() {
        return Objects.requireNonNull(get(DeclaredNames.ROOT));
    }

    public TrackedMap<String, Namespace> all() {
        return byName;
    }

    /** The logged queues of all namespaces. */
    public Collection<DeclaredQueue> logged() {
        return loggedByTopic.values();
    }

    /** Whether a declared queue has its messages in this topic. */
    public boolean isQueue(String topic) {
        return loggedByTopic.get(topic) != null;
    }

    /** The logged or temporary queue that has the permissions of this topic; null if there is none. */
    public @Nullable DeclaredQueue queueOf(String topic) {
        DeclaredQueue logged = loggedByTopic.get(topic);
        return logged != null ? logged : queue(DeclaredNames.queue(topic));
    }

    public @Nullable DeclaredQueue queue(DeclaredNames.QueueAddress address) {
        Namespace namespace = get(address.namespace());
        return namespace == null ? null : namespace.queue(address.name());
    }

    /** The declared queue whose progress the group is; null if there is none. */
    public @Nullable DeclaredQueue queueOf(GroupRow group) {
        DeclaredQueue queue = loggedByTopic.get(group.getTopic());
        return queue != null && queue.getLogged().getGroupId() == group.getGroupId() ? queue : null;
    }

    /** Whether this very queue still exists, and not only one with its name. */
    public boolean has(DeclaredQueue queue) {
        Namespace namespace = get(queue.getDeclaration().getNamespace());
        DeclaredQueue now = namespace == null
                ? null
                : namespace.queue(queue.getDeclaration().getName());
        return now != null && now.getQueueId() == queue.getQueueId();
    }

    /** For a change that neither adds nor removes a logged queue. */
    Namespaces with(Namespace namespace) {
        return new Namespaces(byName.with(namespace.name(), namespace), loggedByTopic);
    }

    Namespaces with(Namespace namespace, DeclaredQueue added) {
        return with(namespace.change().add(added).build()).indexing(added);
    }

    private Namespaces indexing(DeclaredQueue queue) {
        return queue.hasLogged()
                ? new Namespaces(byName, loggedByTopic.with(queue.getLogged().getTopic(), queue))
                : this;
    }

    /** For a namespace without logged queues. */
    Namespaces without(String name) {
        return new Namespaces(byName.without(name), loggedByTopic);
    }

    /** Without the queue whose messages are in this topic; the same object if there is none. */
    Namespaces withoutQueueOf(String topic) {
        DeclaredQueue queue = loggedByTopic.get(topic);
        if (queue == null) {
            return this;
        }
        Namespace rest = Objects.requireNonNull(get(queue.getDeclaration().getNamespace()))
                .change()
                .removeQueue(queue.getDeclaration().getName())
                .build();
        return new Namespaces(byName.with(rest.name(), rest), loggedByTopic.without(topic));
    }
}
