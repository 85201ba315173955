package io.holdfast.protocols.queues.exchange;

import com.google.common.collect.Sets;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.TemporaryPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Deletes abandoned AMQP and STOMP queues: temporary ones whose connection, process or node is gone, and logged ones with {@code x-expires}.
 * Each node looks after its own temporary queues. The leader of the metadata group does the rest. All that it knows comes from the rows, so a
 * crash loses nothing. Any thread.
 */
final class QueueLifetimes implements Topology.Listener, AutoCloseable {
    /** A machine that has lost its power gives no proof of it. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final long PERIOD_MS = 250;
    private static final Duration COUNT_AGAIN = Duration.ofSeconds(5);

    private final NodeContext node;
    private final ClusterState state;
    private final Topology topology;
    private final BiFunction<DeclaredQueue, Duration, CompletableFuture<Duration>> expire;
    private final Map<TemporaryPlace, Map<Long, DeclaredQueue>> temporary = new ConcurrentHashMap<>();
    private final Set<TemporaryPlace> clearing = ConcurrentHashMap.newKeySet();
    private final Map<Long, Expiring> expiring = new ConcurrentHashMap<>();
    /** Only the rounds use it. */
    private final SilentNodes silent = new SilentNodes(System.nanoTime());

    private final RepeatedTask rounds;

    /** A logged queue with {@code x-expires}. */
    private static final class Expiring {
        final DeclaredQueue queue;
        final Duration after;
        /** It cannot have expired earlier. */
        volatile long dueNanos;

        volatile boolean isAsked;

        Expiring(DeclaredQueue queue, Duration after) {
            this.queue = queue;
            this.after = after;
            this.dueNanos = System.nanoTime() + after.toNanos();
        }
    }

    QueueLifetimes(
            NodeContext node,
            Topology topology,
            BiFunction<DeclaredQueue, Duration, CompletableFuture<Duration>> expire) {
        this.node = node;
        this.state = node.state();
        this.topology = topology;
        this.expire = expire;
        topology.listen(this);
        rounds = new RepeatedTask(
                this::round,
                () -> !temporary.isEmpty() || !expiring.isEmpty(),
                PERIOD_MS,
                node.executor(),
                node.timer());
    }

    @Override
    public void added(DeclaredQueue queue) {
        if (queue.hasTemporary()) {
            temporary
                    .computeIfAbsent(queue.getTemporary(), place -> new ConcurrentHashMap<>())
                    .put(queue.getQueueId(), queue);
            return;
        }
        // Not by QueueSettings: a listener must not fail on the arguments of a later version.
        Long afterMs = TypedValues.integer(queue.getDeclaration().getArgumentsOrDefault("x-expires", TypedValues.NULL));
        if (afterMs != null) {
            expiring.put(queue.getQueueId(), new Expiring(queue, Duration.ofMillis(afterMs)));
        }
    }

    @Override
    public void removed(DeclaredQueue queue) {
        expiring.remove(queue.getQueueId());
        temporary.computeIfPresent(queue.getTemporary(), (place, queues) -> {
            queues.remove(queue.getQueueId());
            return queues.isEmpty() ? null : queues;
        });
    }

    /** Completes when the exclusive queues of the connection are gone. A round finds those that it is still declaring. */
    CompletableFuture<Void> disconnect(long connection) {
        topology.hosts().disconnect(connection);
        return clear(topology.hosts().here(connection));
    }

    private CompletableFuture<Void> clear(TemporaryPlace place) {
        clearing.add(place);
        return topology.removal()
                .remove(List.copyOf(temporary.getOrDefault(place, Map.of()).values()))
                .thenRun(() -> clearing.remove(place));
    }

    private synchronized void round() {
        long now = System.nanoTime();
        boolean leads = node.metadata().isLeader();
        silent.round(Sets.filter(state.image().nodes().keySet(), state::isDown), leads, now);
        for (TemporaryPlace place : temporary.keySet()) {
            boolean isConcerned = leads || place.getNodeId() == state.nodeId();
            if (isConcerned
                    && !clearing.contains(place)
                    && (topology.hosts().hasEnded(place)
                            || silent.silence(place.getNodeId()).compareTo(SILENCE_MAX) > 0)) {
                clear(place);
            }
        }
        for (Expiring one : expiring.values()) { // the source of a mirror has its consumers
            if (Mirrors.isReadOnly(state.image().topic(one.queue.getLogged().getTopicId()))) {
                one.dueNanos = now + one.after.toNanos();
            }
        }
        if (leads) {
            expiring.values().stream()
                    .filter(one -> !one.isAsked && now - one.dueNanos >= 0)
                    .forEach(this::expireIfUnused);
        }
    }

    private void expireIfUnused(Expiring one) {
        one.isAsked = true;
        expire.apply(one.queue, one.after).whenComplete((left, failure) -> {
            long leftNanos = failure != null ? COUNT_AGAIN.toNanos() : left.toNanos();
            if (leftNanos <= 0) {
                topology.delete(one.queue);
            } else {
                one.dueNanos = System.nanoTime() + leftNanos;
                one.isAsked = false;
            }
        });
    }

    @Override
    public void close() {
        rounds.close();
        topology.unlisten(this);
    }
}
