package io.holdfast.node.queue.push;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.LargeMessageLimiter;
import io.holdfast.node.request.NodeContext;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.hc.core5.ssl.SSLContexts;

/** The push thread, with a {@link Pusher} for each group that may push. Any thread. */
final class Pushers implements AutoCloseable {
    /** A node without a quorum cannot settle, and must stop nevertheless. */
    private static final long CLOSE_MS_MAX = Pusher.STOP_MS + 2000;

    private final NodeContext node;
    private final EventLoop loop = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("push", true), NioIoHandler.newFactory())
            .next();
    private final Pusher.Parts parts;
    private final Map<Long, Pusher> byGroup = new HashMap<>();
    private final Set<CompletableFuture<Void>> stopping = new HashSet<>();

    Pushers(NodeContext node, PushedQueues queues, PushMetrics metrics) {
        this.node = node;
        parts = new Pusher.Parts(
                node,
                queues,
                loop,
                new PushCalls(ThreadPools.untilStopped(loop), SSLContexts::createDefault),
                new PushBudget(node.memory().share(MemoryUse.PUSH)),
                new LargeMessageLimiter(
                        node.config().limits().batchBytesMax(),
                        1,
                        Long.MAX_VALUE,
                        node.memory().share(MemoryUse.REQUESTS),
                        node.executor()),
                metrics);
    }

    /** Pushes for these groups, by their ids, in the partitions that the node leads now. */
    void serve(Map<Long, GroupRow> groups) {
        Map<Long, List<Integer>> led = new HashMap<>();
        groups.values().forEach(group -> led.computeIfAbsent(group.getTopicId(), this::ledPartitions));
        loop.execute(() -> {
            stopExcept(groups);
            groups.forEach((id, group) -> byGroup.computeIfAbsent(id, absent -> new Pusher(parts, group))
                    .update(group, led.getOrDefault(group.getTopicId(), List.of())));
        });
    }

    private List<Integer> ledPartitions(long topicId) {
        TopicRow topic = node.state().image().topic(topicId);
        int self = node.state().nodeId();
        return IntStream.range(0, topic == null ? 0 : topic.getAssignmentsCount())
                .filter(partition -> node.state().leader(GroupId.ofPartition(topicId, partition)) == self)
                .boxed()
                .toList();
    }

    private void stopExcept(Map<Long, GroupRow> groups) {
        stopping.removeIf(CompletableFuture::isDone);
        Map.copyOf(byGroup).forEach((id, pusher) -> {
            if (!pusher.serves(groups.get(id))) {
                byGroup.remove(id);
                stopping.add(pusher.stop());
            }
        });
    }

    /** Blocks while the pushers settle their records. */
    @Override
    public void close() {
        CompletableFuture.runAsync(() -> stopExcept(Map.of()), loop)
                .thenComposeAsync(ok -> CompletableFuture.allOf(stopping.toArray(CompletableFuture[]::new)), loop)
                .completeOnTimeout(null, CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
        parts.calls().close();
        loop.parent().shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
    }
}
