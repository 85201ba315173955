package io.holdfast.protocols.queues.exchange;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.LoggedPlace;
import io.holdfast.v1.QueueDeclaration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the declarations of AMQP and STOMP by name, or throws the {@link Refusal} for the client. */
public final class TopologyLookups {
    private static final String GROUP_SEPARATOR = "::";
    /** Keeps the ids of groups apart from those of declared queues, which are Raft indexes. */
    private static final long GROUP_IDS = 1L << 62;

    private TopologyLookups() {}

    static Namespace namespace(MetadataImage image, String name) {
        Namespace namespace = image.namespaces().get(name);
        if (namespace == null) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND,
                    "create the namespace (virtual host) '" + name + "' first: it does not exist",
                    Map.of("namespace", name));
        }
        return namespace;
    }

    static Exchange exchange(Namespace namespace, String name) {
        if (name.isEmpty()) {
            return Exchange.newBuilder()
                    .setNamespace(namespace.name())
                    .setType(ExchangeType.EXCHANGE_TYPE_DIRECT)
                    .setDurable(true)
                    .build();
        }
        Exchange exchange = namespace.exchange(name);
        if (exchange == null) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_EXCHANGE_NOT_FOUND,
                    "declare " + describe("exchange", namespace.name(), name) + " first: it does not exist",
                    Map.of("exchange", name));
        }
        return exchange;
    }

    static DeclaredQueue queueOrGroup(MetadataImage image, String namespace, String name) {
        DeclaredQueue queue = namespace(image, namespace).queue(name);
        queue = queue == null ? group(image, namespace, name) : queue;
        if (queue == null) {
            throw noQueue(namespace, name);
        }
        return queue;
    }

    /** The group that {@code topic::group} stands for, as a queue without a row; null if the name is another one. */
    static @Nullable DeclaredQueue group(MetadataImage image, String namespace, String name) {
        int separator = name.indexOf(GROUP_SEPARATOR);
        GroupRow group = separator < 0 || !namespace.equals(DeclaredNames.ROOT)
                ? null
                : image.groups()
                        .get(name.substring(0, separator), name.substring(separator + GROUP_SEPARATOR.length()));
        return group == null
                ? null
                : DeclaredQueue.newBuilder()
                        .setDeclaration(QueueDeclaration.newBuilder()
                                .setNamespace(namespace)
                                .setName(name)
                                .setDurable(true))
                        .setQueueId(GROUP_IDS | group.getGroupId())
                        .setLogged(LoggedPlace.newBuilder()
                                .setTopic(group.getTopic())
                                .setTopicId(group.getTopicId())
                                .setGroup(group.getName())
                                .setGroupId(group.getGroupId()))
                        .build();
    }

    static boolean mayBeGroup(String name) {
        return name.contains(GROUP_SEPARATOR);
    }

    static boolean isGroup(DeclaredQueue queue) {
        return (queue.getQueueId() & GROUP_IDS) != 0;
    }

    public static Refusal noQueue(String namespace, String name) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND,
                "declare " + describe("queue", namespace, name) + " first: it does not exist",
                Map.of("queue", name));
    }

    static String describe(QueueDeclaration queue) {
        return describe("queue", queue.getNamespace(), queue.getName());
    }

    static String describe(String kind, String namespace, String name) {
        return kind + " '" + name + "'"
                + (namespace.equals(DeclaredNames.ROOT) ? "" : " of namespace '" + namespace + "'");
    }
}
