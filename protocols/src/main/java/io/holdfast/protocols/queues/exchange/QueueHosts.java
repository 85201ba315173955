package io.holdfast.protocols.queues.exchange;

import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TemporaryPlace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Knows whether the process and the connection of a temporary AMQP or STOMP queue still exist, and who may use it. In memory only. Any
 * thread.
 */
final class QueueHosts {
    /** Stands for the connection of a call of the API. It owns no queue, but it can see, purge and delete those of others. */
    static final long OPERATOR = 0;

    /** Only failed declarations stay for more than a moment. */
    private static final int DECLARERS_MAX = 10_000;

    private final ClusterState state;
    private final Map<List<String>, String> declarers = CacheBuilder.newBuilder()
            .maximumSize(DECLARERS_MAX)
            .<List<String>, String>build()
            .asMap();
    private final AtomicLong connections = new AtomicLong();
    private final Set<Long> open = ConcurrentHashMap.newKeySet();

    QueueHosts(ClusterState state) {
        this.state = state;
    }

    long connect() {
        long connection = connections.incrementAndGet();
        open.add(connection);
        return connection;
    }

    void disconnect(long connection) {
        open.remove(connection);
    }

    /** @param owner 0 for a queue that is not exclusive */
    TemporaryPlace here(long owner) {
        return TemporaryPlace.newBuilder()
                .setNodeId(state.nodeId())
                .setProcess(state.processes().own())
                .setConnection(owner)
                .build();
    }

    void noteDeclarer(QueueDeclaration queue, String user) {
        declarers.put(List.of(queue.getNamespace(), queue.getName()), user);
    }

    String takeDeclarer(QueueDeclaration queue) {
        return Objects.requireNonNullElse(declarers.remove(List.of(queue.getNamespace(), queue.getName())), "");
    }

    /** Whether it is certain that only the rows are left of the queues at this place. */
    boolean hasEnded(TemporaryPlace place) {
        int node = place.getNodeId();
        return !state.image().nodes().containsKey(node)
                || state.processes().hasEnded(node, place.getProcess())
                || (node == state.nodeId() && place.getConnection() != 0 && !open.contains(place.getConnection()));
    }

    boolean hasEnded(DeclaredQueue queue) {
        return queue.hasTemporary() && hasEnded(queue.getTemporary());
    }

    /** @throws Refusal if the queue has ended, or belongs to another connection */
    DeclaredQueue usable(DeclaredQueue queue, long connection) {
        QueueDeclaration declaration = queue.getDeclaration();
        if (hasEnded(queue)) {
            throw TopologyLookups.noQueue(declaration.getNamespace(), declaration.getName());
        }
        if (declaration.getExclusive()
                && connection != OPERATOR
                && !queue.getTemporary().equals(here(connection))) {
            throw locked(declaration, "is exclusive to another connection");
        }
        return queue;
    }

    static Refusal locked(QueueDeclaration queue, String why) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_QUEUE_LOCKED,
                "choose another name: " + TopologyLookups.describe(queue) + " " + why,
                Map.of("queue", queue.getName()));
    }
}
