package io.holdfast.consensus.ratis.transport;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Registers the transport with Ratis, which finds it by this class name in its properties. */
public final class TransportType implements RpcType {
    static final TransportType INSTANCE = new TransportType();

    private static final String KEY = "holdfast.transport";

    /** Makes the servers that are built with these properties and the returned parameters use the transport. */
    public static Parameters use(RaftProperties properties, RaftTransport transport) {
        RaftConfigKeys.Rpc.setType(properties, INSTANCE);
        Parameters parameters = new Parameters();
        parameters.put(KEY, transport, RaftTransport.class);
        return parameters;
    }

    /** See {@link RaftTransport#confirmLeader}. The server of the division must have been built with {@link #use}. */
    public static CompletableFuture<Void> confirmLeader(RaftServer.Division division) {
        return ((RaftTransport) division.getRaftServer().getServerRpc()).confirmLeader(division);
    }

    /** See {@link PeerLinks#awaitMajority}. */
    public static boolean awaitMajority(RaftServer.Division division) throws InterruptedException {
        return ((RaftTransport) division.getRaftServer().getServerRpc()).links().awaitMajority(division);
    }

    /** See {@link RaftTransport#awaitsElection}. */
    public static boolean awaitsElection(RaftServer.Division division) {
        return ((RaftTransport) division.getRaftServer().getServerRpc()).awaitsElection(division);
    }

    @Override
    public String name() {
        return TransportType.class.getName();
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        RaftTransport transport = parameters.getNonNull(KEY, RaftTransport.class);
        return new ServerFactory() {
            @Override
            public RaftServerRpc newRaftServerRpc(RaftServer server) {
                return transport;
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
                return new PipelinedAppender(division, leader, follower, transport);
            }

            @Override
            public RpcType getRpcType() {
                return INSTANCE;
            }
        };
    }
}
