package io.holdfast.protocols.queues.channel;

import io.holdfast.node.message.BrowsedPage;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.protocols.queues.temporary.TemporaryQueues;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.PeekQueueGroupRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuedRecord;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The AMQP and STOMP channels of this node that consume. It checks their timeouts, and registers them as open calls. Any thread. */
public final class NodeConsumers implements AutoCloseable {
    private static final long TIMEOUTS_MS = 1_000;
    private static final long PAGE_BYTES = 128 << 10;

    final NodeContext node;
    final UserRates rates;
    final LoggedQueues logged;
    final TemporaryQueues temporary;

    private final Set<ChannelConsumers> channels = ConcurrentHashMap.newKeySet();
    private final RepeatedTask timeouts;
    private final ApiCalls api;

    public NodeConsumers(
            NodeContext node, ApiCalls api, UserRates rates, LoggedQueues logged, TemporaryQueues temporary) {
        this.api = api;
        this.node = node;
        this.rates = rates;
        this.logged = logged;
        this.temporary = temporary;
        timeouts = new RepeatedTask(
                () -> channels.forEach(ChannelConsumers::releaseOverdue),
                () -> !channels.isEmpty(),
                TIMEOUTS_MS,
                node.executor(),
                node.timer());
    }

    /**
     * @param contexts gives the context of a call that begins now, on any thread
     * @param queues finds a queue that the connection may consume from, by its name
     */
    ChannelConsumers newChannel(
            ConsumerConnection connection,
            Supplier<RequestContext> contexts,
            Function<String, CompletableFuture<DeclaredQueue>> queues) {
        return new ChannelConsumers(this, connection, contexts, queues);
    }

    CompletableFuture<BrowsedPage> browse(RequestContext context, DeclaredQueue queue, String token, int messagesMax) {
        if (queue.hasTemporary()) {
            return temporary.browse(queue, token);
        }
        PeekQueueGroupRequest request = PeekQueueGroupRequest.newBuilder()
                .setTopic(queue.getLogged().getTopic())
                .setName(queue.getLogged().getGroup())
                .setPageSize(messagesMax)
                .setPageBytes(PAGE_BYTES)
                .setPageToken(token)
                .build();
        return api.call(context, QueueGroupServiceGrpc.getPeekQueueGroupMethod(), request)
                .thenApply(page -> new BrowsedPage(
                        page.getRecordsList().stream()
                                .filter(QueuedRecord::hasRecord)
                                .map(one -> new BrowsedPage.Entry(
                                        MessageRecords.toMessage(
                                                one.getRecord().getRecord(),
                                                queue.getDeclaration().getName()),
                                        BrowsedPage.deliveryCount(one)))
                                .toList(),
                        page.getNextPageToken()));
    }

    void add(ChannelConsumers channel) {
        channels.add(channel);
        node.access().openCalls().add(channel);
    }

    void remove(ChannelConsumers channel) {
        channels.remove(channel);
        node.access().openCalls().remove(channel);
    }

    @Override
    public void close() {
        timeouts.close();
    }
}
