package io.holdfast.node.gateway;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.TestInbound;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.TestResponses;
import io.holdfast.node.security.AccessGuard;
import io.holdfast.node.security.AuditLog;
import io.holdfast.node.security.UserAuthenticator;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.LiveRouter;
import io.holdfast.node.subject.router.Router;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** What gateways see of a node that has no users and no topics. Its connections are embedded channels, and its tasks run at once. */
public final class EmbeddedGateways {
    public final UserConnections users = new UserConnections();
    public final TestInbound inbound = TestInbound.ample();
    public final NodeContext node;
    public final GatewayContext context;

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final ScheduledExecutorService timer = clock.eventLoop();
    private final ClusterState state = new ClusterState("cluster", 1);
    private final AccessControl access;
    private final Logins logins;
    private final AccessGuard guard;
    /** Null until {@link #withRouter}. */
    private Router router;

    public EmbeddedGateways(boolean isSecured) {
        access = new AccessControl(state, isSecured, new AuditLog(null));
        guard = new AccessGuard(access, state, Runnable::run, timer);
        logins = new Logins(
                state, access, new UserAuthenticator(state, null, null, false, System::currentTimeMillis), null);
        node = node(state, timer);
        context = new GatewayContext(node, new GatewayOperations(guard), null);
    }

    /** A context that checks no users, and has only these operations. */
    public static GatewayContext context(
            ClusterState state, GatewayOperations operations, ScheduledExecutorService threads) {
        return new GatewayContext(node(state, threads), operations, null);
    }

    private static NodeContext node(ClusterState state, ScheduledExecutorService threads) {
        AccessControl access = new AccessControl(state, false, new AuditLog(null));
        return new NodeContext(
                null,
                state,
                null,
                access,
                null,
                null,
                null,
                null,
                threads,
                threads,
                threads,
                TestMemory.ofDefaultNode(),
                null);
    }

    /**
     * A context with a router, for {@link #connectCommands}.
     *
     * @param settings each {@code key=value}
     */
    public GatewayContext withRouter(String... settings) {
        NodeConfig config = ConfigSource.load(null, Map.of(), List.of(settings));
        MetricRegistry registry = new MetricRegistry();
        NodeContext node = new NodeContext(
                config,
                state,
                null,
                access,
                null,
                null,
                new NodeMetrics(registry),
                null,
                Runnable::run,
                Runnable::run,
                timer,
                TestMemory.ofDefaultNode(),
                null);
        router = LiveRouter.of(node, new LiveBus(config.live(), TestMemory.ofDefaultNode(), registry), guard.rates());
        return new GatewayContext(node, new GatewayOperations(guard), router);
    }

    /** For the node's timer. Each channel has a clock of its own. */
    public void passTime(Duration time) {
        clock.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        clock.runPendingTasks();
    }

    /** A socket that shares no limit with others. */
    public static ClientSocket socket() {
        return new ClientSocket(
                new EmbeddedChannel(), new UserConnections(), TestInbound.ample().memory, TestResponses.ample());
    }

    public GatewayConnection connect(EmbeddedChannel channel, RequestGateway gateway) {
        return connect(channel, gateway, Runnable::run);
    }

    public GatewayConnection connect(EmbeddedChannel channel, RequestGateway gateway, Executor pool) {
        GatewayConnection connection = new GatewayConnection(
                new ClientSocket(channel, users, inbound.memory, TestResponses.ample()),
                gateway,
                logins,
                guard.rates(),
                pool);

        channel.pipeline().fireChannelActive();
        return connection;
    }

    public CommandConnection connectCommands(EmbeddedChannel channel, CommandGateway gateway) {
        return connectCommands(channel, gateway, null);
    }

    /** @param overWebSocket null for a plain socket */
    public CommandConnection connectCommands(
            EmbeddedChannel channel, CommandGateway gateway, WebSocketBinding overWebSocket) {
        CommandConnection connection = new CommandConnection(
                new ClientSocket(channel, users, inbound.memory, TestResponses.ample()),
                gateway,
                overWebSocket,
                logins,
                router::openBacklog,
                new SocketMemory(MemoryShare.of(512 << 20), System::nanoTime),
                new ConsumerConnections(MemoryShare.of(64 << 20)),
                Runnable::run);
        channel.pipeline().fireChannelActive();
        return connection;
    }
}
