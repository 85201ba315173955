package io.holdfast.protocols.queues.exchange;

import com.google.common.collect.Lists;
import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.internal.v1.DeleteQueuesCommand;
import io.holdfast.internal.v1.QueueName;
import io.holdfast.internal.v1.TopologyCommand;
import io.holdfast.node.request.NodeContext;
import io.holdfast.v1.DeclaredQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes AMQP and STOMP queues whose lifetime has ended. No client would try again, so this class does. Any thread; does not block. */
final class QueueRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRemoval.class);
    private static final int QUEUES_AT_ONCE_MAX = 1_000;
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    private final NodeContext node;
    private final TopologyChanges changes;
    private volatile boolean isStopped;

    QueueRemoval(NodeContext node, TopologyChanges changes) {
        this.node = node;
        this.changes = changes;
    }

    /** @param queues of one namespace; at least one */
    static TopologyCommand.Builder command(List<DeclaredQueue> queues) {
        DeleteQueuesCommand.Builder delete = DeleteQueuesCommand.newBuilder().setDrains(true);
        queues.forEach(queue -> delete.addQueues(
                QueueName.newBuilder().setName(queue.getDeclaration().getName()).setQueueId(queue.getQueueId())));
        return TopologyChanges.in(queues.get(0).getDeclaration().getNamespace()).setDeleteQueues(delete);
    }

    /** Completes when they are gone, or the node stops. It never fails. */
    CompletableFuture<Void> remove(Collection<DeclaredQueue> queues) {
        List<CompletableFuture<?>> parts = new ArrayList<>();
        for (List<DeclaredQueue> neighbours : queues.stream()
                .collect(Collectors.groupingBy(queue -> queue.getDeclaration().getNamespace()))
                .values()) {
            for (List<DeclaredQueue> part : Lists.partition(neighbours, QUEUES_AT_ONCE_MAX)) {
                parts.add(Retry.every(RETRY_AFTER, Timer.of(node.timer())).run(() -> attempt(part), failure -> {
                    LOG.debug("could not delete {} queues: {}", part.size(), failure.getMessage());
                    return !isStopped;
                }));
            }
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).exceptionally(stopped -> null);
    }

    private CompletableFuture<Boolean> attempt(List<DeclaredQueue> queues) {
        if (isStopped) {
            return CompletableFuture.completedFuture(false);
        }
        return changes.run(
                node.ownRequest(),
                image -> queues.stream().anyMatch(image.namespaces()::has)
                        ? TopologyStep.change(command(queues))
                        : TopologyStep.unchanged());
    }

    void stop() {
        isStopped = true;
    }
}
