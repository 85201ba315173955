package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.holdfast.node.config.NodeConfig;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The values of the header {@code host} that name the cluster, and so its namespace {@code /}. The specification tells clients to send the
 * name to which they have connected. Any thread.
 *
 * @param names of this node, in lower case. They can have a port
 * @param hasOnlyRoot whether the cluster has no other namespace that the client could mean
 */
record ClusterHosts(Set<String> names, BooleanSupplier hasOnlyRoot) {
    private static final CharMatcher OF_HOSTS =
            CharMatcher.inRange('a', 'z').or(CharMatcher.inRange('0', '9')).or(CharMatcher.anyOf(".-_:[]"));

    static ClusterHosts of(NodeConfig config, BooleanSupplier hasOnlyRoot) {
        Set<String> names = new HashSet<>(config.httpHosts());
        names.addAll(config.advertised().hosts());
        names.add(Ascii.toLowerCase(config.host()));
        return new ClusterHosts(names, hasOnlyRoot);
    }

    boolean contains(String header) {
        String host = withoutPort(Ascii.toLowerCase(header));
        return InetAddresses.isInetAddress(host)
                || host.equals("localhost")
                || names.stream().map(ClusterHosts::withoutPort).anyMatch(host::equals)
                || (OF_HOSTS.matchesAllOf(host) && hasOnlyRoot.getAsBoolean());
    }

    private static String withoutPort(String name) {
        try {
            return HostAndPort.fromString(name).getHost();
        } catch (IllegalArgumentException noAddress) {
            return name;
        }
    }
}
