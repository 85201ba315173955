package io.holdfast.node.gateway;

import io.holdfast.consensus.Timer;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.security.AccessGuard;
import io.holdfast.node.security.AuditLog;
import io.holdfast.node.security.UserAuthenticator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.ScheduledExecutorService;

/** What gateways see of a node that has no users and no topics. Its connections are embedded channels, and its tasks run at once. */
public final class EmbeddedGateways {
    public final UserConnections users = new UserConnections();
    public final RequestMemory memory = new RequestMemory(1 << 20);
    public final GatewayContext context;

    private final ScheduledExecutorService timer = new EmbeddedChannel().eventLoop();
    private final Logins logins;
    private final AccessGuard guard;

    public EmbeddedGateways(boolean isSecured) {
        ClusterState state = new ClusterState("cluster", 1);
        AccessControl access = new AccessControl(state, isSecured, new AuditLog(null));
        guard = new AccessGuard(access, state, Runnable::run, timer);
        logins = new Logins(state, access, new UserAuthenticator(state, null, null, System::currentTimeMillis), null);
        context = context(state, new GatewayOperations(guard), timer);
    }

    /** A context that checks no users, and has only these operations. */
    public static GatewayContext context(
            ClusterState state, GatewayOperations operations, ScheduledExecutorService threads) {
        AccessControl access = new AccessControl(state, false, new AuditLog(null));
        return new GatewayContext(
                new NodeContext(null, state, null, access, null, null, null, null, threads, threads),
                operations,
                null,
                null);
    }

    /** A socket that shares no limit with others. */
    public static ClientSocket socket() {
        return new ClientSocket(new EmbeddedChannel(), new UserConnections(), new RequestMemory(1 << 20));
    }

    public GatewayConnection connect(EmbeddedChannel channel, Gateway gateway) {
        GatewayConnection connection = new GatewayConnection(
                new ClientSocket(channel, users, memory),
                gateway,
                logins,
                guard.rates(),
                new ArrivalMemory(memory, Timer.of(timer)),
                Runnable::run);
        channel.pipeline().fireChannelActive();
        return connection;
    }
}
