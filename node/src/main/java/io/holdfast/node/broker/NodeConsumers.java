package io.holdfast.node.broker;

import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.temporary.TemporaryQueues;
import io.holdfast.v1.DeclaredQueue;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The consuming channels of this node. It checks their permissions again when users change, and regularly, and their timeouts. Any thread. */
public final class NodeConsumers implements AutoCloseable {
    private static final long TIMEOUTS_MS = 1_000;

    /** Credentials expire without a change of the users. */
    private static final long PERMISSIONS_MS = 5_000;

    final NodeContext node;
    final UserRates rates;
    final LoggedQueues logged;
    final TemporaryQueues temporary;

    private final Set<ChannelConsumers> channels = ConcurrentHashMap.newKeySet();
    private final List<RepeatedTask> rounds;
    private final Runnable watcher = this::checkIfUsersChanged;

    private volatile Object checkedUsers;

    public NodeConsumers(NodeContext node, UserRates rates, LoggedQueues logged, TemporaryQueues temporary) {
        this.node = node;
        this.rates = rates;
        this.logged = logged;
        this.temporary = temporary;
        checkedUsers = node.state().image().users();
        node.state().watch(watcher);
        rounds = List.of(
                every(TIMEOUTS_MS, () -> channels.forEach(ChannelConsumers::releaseOverdue)),
                every(PERMISSIONS_MS, this::checkPermissions));
    }

    private RepeatedTask every(long periodMs, Runnable task) {
        return new RepeatedTask(task, () -> !channels.isEmpty(), periodMs, node.executor(), node.timer());
    }

    /**
     * @param contexts gives the context of a call that begins now, on any thread
     * @param queues finds a queue that the connection may consume from, by its name
     */
    ChannelConsumers newChannel(
            Supplier<RequestContext> contexts, Function<String, CompletableFuture<DeclaredQueue>> queues) {
        return new ChannelConsumers(this, contexts, queues);
    }

    void add(ChannelConsumers channel) {
        channels.add(channel);
    }

    void remove(ChannelConsumers channel) {
        channels.remove(channel);
    }

    private void checkIfUsersChanged() {
        Object users = node.state().image().users();
        if (users != checkedUsers) {
            checkedUsers = users;
            node.executor().execute(this::checkPermissions);
        }
    }

    private void checkPermissions() {
        channels.forEach(ChannelConsumers::checkPermissions);
    }

    @Override
    public void close() {
        node.state().unwatch(watcher);
        rounds.forEach(RepeatedTask::close);
    }
}
