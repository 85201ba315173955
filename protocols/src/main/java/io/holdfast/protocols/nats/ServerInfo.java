package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.protocols.nats.jetstream.JetStream;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of NATS's INFO that are the same for all clients of a node.
 *
 * @param address host:port of this node
 * @param addresses of the nodes to which clients may reconnect; empty if there is no other
 * @param isDraining whether the node is about to stop: NATS's lame duck mode
 */
record ServerInfo(
        String clusterId,
        int nodeId,
        String address,
        int payloadBytesMax,
        Tls tls,
        List<String> addresses,
        boolean isDraining) {
    /** Clients choose their features by the version of nats-server. */
    private static final String VERSION = "2.10.0";

    enum Tls {
        OFF,
        AVAILABLE,
        REQUIRED
    }

    byte[] line(long clientId, CommandConnection connection) {
        HostAndPort own = HostAndPort.fromString(address);
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("server_id", clusterId + "-" + nodeId)
                .put("server_name", JetStream.serverName(nodeId))
                .put("version", VERSION)
                .put("proto", 1)
                .put("go", "none")
                .put("host", own.getHost())
                .put("port", own.getPort())
                .put("headers", true)
                .put("jetstream", true)
                .put("max_payload", payloadBytesMax)
                .put("client_id", clientId)
                .put("client_ip", connection.socket().address().replace("[", "").replace("]", ""))
                .put("cluster", clusterId);
        putIf(json, "auth_required", connection.login().isRequired());
        putIf(json, "tls_required", tls == Tls.REQUIRED);
        putIf(json, "tls_available", tls == Tls.AVAILABLE);
        putIf(json, "ldm", isDraining);
        if (!addresses.isEmpty()) {
            addresses.forEach(json.putArray("connect_urls")::add);
        }
        return ("INFO " + json + "\r\n").getBytes(UTF_8);
    }

    private static void putIf(ObjectNode json, String name, boolean isTrue) {
        if (isTrue) {
            json.put(name, true);
        }
    }
}
