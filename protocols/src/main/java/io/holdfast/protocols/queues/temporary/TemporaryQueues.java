package io.holdfast.protocols.queues.temporary;

import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.QueueReader;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.server.ApiServer;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.protocols.queues.exchange.TopologyLookups;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All temporary AMQP and STOMP queues of the cluster, for the connections of this node. It keeps the messages of those that were declared
 * here, from the moment their rows appear until they go. Nothing survives the process. Any thread; no method blocks, and the calls of one
 * thread for one queue take effect in their order.
 */
public final class TemporaryQueues implements QueueReader, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TemporaryQueues.class);
    private static final double WARNINGS_PER_SECOND = 1.0 / 60;
    private static final long TICK_MS = 1_000;

    private final ClusterState state;
    private final Topology topology;
    private final Executor executor;
    private final TemporaryMetrics metrics;
    private final TopologyRows rows;
    private final QueueContext shared;
    private final LocalTemporaryQueues own;
    private final QueueLinks links;
    private final RepeatedTask ticks;
    private final Topology.Listener listener = new RowChanges();
    private final RateLimiter warnings = RateLimiter.create(WARNINGS_PER_SECOND);

    /** What became of a message. */
    public enum Added {
        STORED,
        /** The queue has reached a limit of its declaration. */
        REFUSED,
        /** The queue has no memory left, or its node did not answer in time. */
        NO_ROOM,
        /** The queue has no memory left for a message that its subscriber must not miss. */
        NOT_KEPT,
        /** The message alone exceeds the memory of the queue. */
        TOO_LARGE,
        /** The queue no longer exists, or its subscriber may miss messages and has missed this one. */
        GONE
    }

    public TemporaryQueues(
            NodeContext node, NodeChannels channels, ApiServer server, Topology topology, DeadLetterRoute deadLetters) {
        this.topology = topology;
        state = node.state();
        executor = ThreadPools.untilStopped(node.executor());
        metrics = new TemporaryMetrics(node.metrics().registry());
        rows = new TopologyRows(node, topology);
        QueueClock clock = QueueClock.of(node.timer(), executor);
        QueueMemory memory = new QueueMemory(
                node.config().temporary(), node.memory().share(MemoryUse.TEMPORARY_QUEUES), clock, metrics);

        shared = new QueueContext(clock, memory, deadLetters, metrics);
        own = new LocalTemporaryQueues(rows, shared);
        links = new QueueLinks(
                other -> channels.open(state.nodeAddress(other)),
                own,
                rows,
                node.memory().share(MemoryUse.LINKS),
                executor,
                metrics);
        ticks = new RepeatedTask(links::tick, links::hasLinks, TICK_MS, executor, node.timer());
        server.addOnEventLoops(links);
        topology.listen(listener);
    }

    /** The future never fails. It completes late while the queue fills up faster than its consumers empty it. */
    public CompletableFuture<Added> add(DeclaredQueue queue, BrokerMessage message, Duration delay) {
        if (!QueueSettings.mayLoseMessages(queue.getDeclaration())) {
            return offer(queue, message, delay);
        }
        int host = queue.getTemporary().getNodeId();
        if (host != state.nodeId() && state.isDown(host)) {
            // As for a subscriber that has left, there is no dead letter.
            metrics.refusedBetweenNodes.inc();
            return CompletableFuture.completedFuture(missed(queue));
        }
        QueueDeclaration declaration = queue.getDeclaration();
        return offer(queue, message, delay)
                .thenCompose(added -> added == Added.NO_ROOM || added == Added.TOO_LARGE
                        ? new DeadLetterTarget(declaration, QueueSettings.of(declaration), shared)
                                .storeMissed(message)
                                .thenApply(over -> missed(queue))
                        : CompletableFuture.completedFuture(added));
    }

    private Added missed(DeclaredQueue queue) {
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "the subscriber of temporary queue '{}' misses messages: its node {} lacks memory, or does not answer",
                    queue.getDeclaration().getName(),
                    queue.getTemporary().getNodeId());
        }
        return Added.GONE;
    }

    private CompletableFuture<Added> offer(DeclaredQueue queue, BrokerMessage message, Duration delay) {
        return on(queue, access -> access.add(message, delay)).handle((isStored, failure) -> {
            if (failure == null) {
                return isStored
                        ? Added.STORED
                        : QueueSettings.rejectsWhenFull(queue.getDeclaration()) ? Added.REFUSED : Added.NO_ROOM;
            }
            ErrorReason reason = Errors.refusal(failure).reason();
            if (reason == ErrorReason.ERROR_REASON_UNAVAILABLE) {
                metrics.refusedBetweenNodes.inc();
            }
            return switch (reason) {
                case ERROR_REASON_QUEUE_NOT_FOUND -> Added.GONE;
                case ERROR_REASON_TOPIC_FULL -> Added.NOT_KEPT;
                case ERROR_REASON_RECORD_TOO_LARGE -> Added.TOO_LARGE;
                default -> Added.NO_ROOM;
            };
        });
    }

    /** Null, or a future for which the publishers of this queue should wait, because the link to its node is behind. */
    public @Nullable CompletableFuture<Void> pause(DeclaredQueue queue) {
        return links.pause(queue.getTemporary().getNodeId());
    }

    /** Completes when all messages and settlements of this node so far have reached their queues, or are lost. It never fails. */
    public CompletableFuture<Void> synced() {
        return links.synced();
    }

    public CompletableFuture<QueueConsumer> consume(
            RequestContext context, DeclaredQueue queue, ConsumerOptions options, MessageReceiver receiver) {
        return on(queue, access -> TemporaryConsumer.start(access, options, receiver));
    }

    /** Takes one message without waiting. It sees each message that was stored before the call. */
    public CompletableFuture<Optional<HeldMessage>> get(RequestContext context, DeclaredQueue queue) {
        return on(queue, QueueAccess::get);
    }

    @Override
    public CompletableFuture<QueueCounts> counts(RequestContext context, DeclaredQueue queue, boolean isUse) {
        return on(queue, access -> access.counts(isUse));
    }

    @Override
    public CompletableFuture<Boolean> closeIf(
            RequestContext context, DeclaredQueue queue, boolean isUnused, boolean isEmpty) {
        return on(queue, access -> access.closeIf(isUnused, isEmpty));
    }

    @Override
    public CompletableFuture<Long> purge(RequestContext context, DeclaredQueue queue) {
        return on(queue, QueueAccess::purge);
    }

    /** A page with at most one message. */
    public CompletableFuture<BrowsedPage> browse(DeclaredQueue queue, String token) {
        return on(queue, access -> access.peek(token.isEmpty() ? 0 : Long.parseLong(token)))
                .thenApply(found -> new BrowsedPage(
                        found.map(one -> new BrowsedPage.Entry(one.message(), one.deliveryCount())).stream()
                                .toList(),
                        found.map(one -> Long.toString(one.position() + 1)).orElse("")));
    }

    private <T> CompletableFuture<T> on(DeclaredQueue queue, Function<QueueAccess, CompletableFuture<T>> call) {
        int host = queue.getTemporary().getNodeId();
        QueueAccess access = host == state.nodeId() ? open(queue) : remote(queue, host);
        QueueDeclaration declaration = queue.getDeclaration();
        return access == null
                ? CompletableFuture.failedFuture(
                        TopologyLookups.noQueue(declaration.getNamespace(), declaration.getName()))
                : call.apply(access);
    }

    private @Nullable MemoryQueue open(DeclaredQueue queue) {
        return own.open(
                queue.getDeclaration().getNamespace(), queue.getDeclaration().getName(), queue.getQueueId());
    }

    /** Null if the queue has ended with its process, and only its row is left. */
    private @Nullable RemoteQueue remote(DeclaredQueue queue, int host) {
        boolean hasEnded = state.nodeAddress(host).isEmpty()
                || state.processes().hasEnded(host, queue.getTemporary().getProcess());
        return hasEnded ? null : new RemoteQueue(links.to(host), queue);
    }

    @Override
    public void close() {
        topology.unlisten(listener);
        ticks.close();
        links.close();
        own.close();
    }

    /** It leaves its work to the executor, because it is called while the metadata are applied. */
    private final class RowChanges implements Topology.Listener {
        /** A queue that nobody uses must expire too. */
        @Override
        public void added(DeclaredQueue queue) {
            if (rows.isOwn(queue)) {
                executor.execute(() -> open(queue));
            }
        }

        @Override
        public void removed(DeclaredQueue queue) {
            if (rows.isOwn(queue)) {
                executor.execute(() -> own.removed(queue.getQueueId()));
            }
        }
    }
}
