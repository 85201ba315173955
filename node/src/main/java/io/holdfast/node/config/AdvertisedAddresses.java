package io.holdfast.node.config;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that a node gives to clients. Behind a mapped port or a load balancer, they differ from those on which it listens.
 *
 * @param api host:port for Holdfast's clients and for gRPC
 * @param gateways host:port for the clients of each gateway that is on, by its name
 * @param hosts the hosts of these addresses, in lower case
 */
public record AdvertisedAddresses(String api, Map<String, String> gateways, Set<String> hosts) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252})");

    static AdvertisedAddresses of(SettingValues read, String host, int apiPort, Map<String, Integer> gatewayPorts) {
        Address api = address(read, Setting.ADVERTISE_API, host, apiPort);
        Map<String, String> gateways = new HashMap<>();
        Set<String> hosts = new HashSet<>(Set.of(api.host.toLowerCase(Locale.ROOT)));
        for (Setting listen : Setting.gatewayPorts()) {
            Setting advertise = Setting.ofKey("advertise." + listen.gateway());
            Integer port = gatewayPorts.get(listen.gateway());
            if (port != null) {
                Address address = address(read, advertise, host, port);
                gateways.put(listen.gateway(), address.text);
                hosts.add(address.host.toLowerCase(Locale.ROOT));
            } else if (advertise != null && !read.text(advertise).isEmpty()) {
                throw new ConfigException(
                        "set " + listen.key() + ", or remove " + advertise.key() + ": the port is off");
            }
        }
        return new AdvertisedAddresses(api.text, Map.copyOf(gateways), Set.copyOf(hosts));
    }

    /** host:port for Kafka's clients; empty if the node does not serve them. */
    public String kafka() {
        return gateways.getOrDefault(Setting.LISTEN_KAFKA_PORT.gateway(), "");
    }

    private record Address(String host, String text) {}

    private static Address address(SettingValues read, @Nullable Setting setting, String ownHost, int ownPort) {
        if (setting == null || read.text(setting).isEmpty()) {
            return new Address(ownHost, ownHost + ":" + ownPort);
        }
        String text = read.text(setting);
        HostAndPort given;
        try {
            given = HostAndPort.fromString(text).withDefaultPort(ownPort);
        } catch (IllegalArgumentException e) {
            throw invalid(setting, text);
        }
        String host = given.getHost();
        boolean isNumeric = InetAddresses.isInetAddress(host);
        if (given.getPort() == 0 || !(isNumeric || NAME.matcher(host).matches())) {
            throw invalid(setting, text);
        }
        if (isNumeric && InetAddresses.forString(host).isAnyLocalAddress()) {
            throw new ConfigException(
                    setting.key() + ": name an address to which clients can connect, not '" + host + "'");
        }
        return new Address(host, given.toString());
    }

    private static ConfigException invalid(Setting setting, String text) {
        return new ConfigException(
                setting.key() + ": use one host or host:port, with a port from 1 to 65535, not '" + text + "'");
    }
}
