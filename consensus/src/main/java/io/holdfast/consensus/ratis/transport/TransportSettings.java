package io.holdfast.consensus.ratis.transport;

import io.netty.channel.Channel;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * @param self this node
 * @param clusterId its cluster
 * @param servers the Ratis servers that share the transport
 * @param messageBytesMax largest message that is accepted or sent, without its header
 * @param timeoutMs time after which an unanswered request has failed
 * @param heartbeatTickMs interval at which due heartbeats are sent
 * @param silenceMsMax a leader steps down if a majority has not answered for this long
 * @param openGroups the groups that accept requests from peers
 * @param candidates the groups that may ask for votes
 * @param graceMs for how much longer a group waits for votes and answers, because disks are slow
 * @param removedPeers the names of peers whose requests are refused
 * @param otherProtocols what accepts connections that begin with these eight bytes
 * @param onSocket gets the port before it is bound, and each connection to another node before it is made
 * @param tls null if connections are not encrypted
 */
public record TransportSettings(
        RaftPeerId self,
        String clusterId,
        GroupServers servers,
        String bindHost,
        int bindPort,
        int messageBytesMax,
        long timeoutMs,
        long heartbeatTickMs,
        long silenceMsMax,
        Predicate<RaftGroupId> openGroups,
        Predicate<RaftGroupId> candidates,
        ToLongFunction<RaftGroupId> graceMs,
        Predicate<String> removedPeers,
        Map<Long, Consumer<Channel>> otherProtocols,
        Consumer<Channel> onSocket,
        @Nullable TransportTls tls) {

    <C extends Channel> C announce(C socket) {
        onSocket.accept(socket);
        return socket;
    }
}
