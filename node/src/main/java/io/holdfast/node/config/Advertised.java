package io.holdfast.node.config;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The addresses that a node gives to clients. Behind a mapped port or a load balancer, they differ from those on which it listens.
 *
 * @param api host:port for Holdfast's clients and for gRPC
 * @param kafka host:port for Kafka's clients; empty if the node does not serve them
 * @param hosts the hosts of these addresses, in lower case
 */
public record Advertised(String api, String kafka, Set<String> hosts) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_]([A-Za-z0-9_.-]{0,252})");

    static Advertised of(SettingValues read, String host, int apiPort, int kafkaPort) {
        if (kafkaPort == 0 && !read.text(Setting.ADVERTISE_KAFKA).isEmpty()) {
            throw new ConfigException("set listen.kafka-port, or remove advertise.kafka: the port for Kafka is off");
        }
        Address api = address(read, Setting.ADVERTISE_API, host, apiPort);
        Address kafka = address(read, Setting.ADVERTISE_KAFKA, host, kafkaPort);
        return new Advertised(
                api.text,
                kafkaPort == 0 ? "" : kafka.text,
                Set.copyOf(List.of(api.host.toLowerCase(Locale.ROOT), kafka.host.toLowerCase(Locale.ROOT))));
    }

    private record Address(String host, String text) {}

    private static Address address(SettingValues read, Setting setting, String ownHost, int ownPort) {
        String text = read.text(setting);
        if (text.isEmpty()) {
            return new Address(ownHost, ownHost + ":" + ownPort);
        }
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
