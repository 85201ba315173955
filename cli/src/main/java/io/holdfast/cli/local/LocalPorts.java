package io.holdfast.cli.local;

import io.holdfast.node.config.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Address and ports of a node on this machine. The address is a loopback address unless the node has a network of its own. */
record LocalPorts(String host, int api, int raft, int http, int node, int kafka) {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int BASE_PORT = 7400;
    private static final int ADDRESS_TRIES = 3;

    /** 7400 to 7403 for node 1, 7410 to 7413 for node 2, and so on. */
    static LocalPorts fixed(int basePort, int nodeId) {
        int first = basePort + 10 * (nodeId - 1);
        return new LocalPorts(LOOPBACK, first, first + 1, first + 2, first + 3, LocalCluster.kafkaPort(first));
    }

    /** The well-known ports, on an address that only this node has. */
    static LocalPorts at(String host) {
        return new LocalPorts(host, BASE_PORT, BASE_PORT + 1, BASE_PORT + 2, BASE_PORT + 3, 0);
    }

    /** Reads what {@link #text} has written. */
    static LocalPorts parse(String text) {
        String[] parts = text.split(" ");
        return new LocalPorts(
                parts[4],
                Integer.parseInt(parts[0]),
                Integer.parseInt(parts[1]),
                Integer.parseInt(parts[2]),
                Integer.parseInt(parts[3]),
                Integer.parseInt(parts[5]));
    }

    /** Only nodes with {@link #fixed} ports serve other protocols; 0 for the others. */
    int of(LocalGateway gateway) {
        return kafka == 0 ? 0 : gateway.port(api);
    }

    String text() {
        return api + " " + raft + " " + http + " " + node + " " + host + " " + kafka;
    }

    /**
     * An address in 127.0.0.0/8 for each node, with the well-known ports. No other program takes the ports of a node that is down, because
     * outgoing connections come from 127.0.0.1. On systems where only 127.0.0.1 can be bound, such as macOS, the nodes get free ports of
     * that address.
     */
    static List<LocalPorts> free(int nodes) throws IOException {
        List<LocalPorts> ports = new ArrayList<>();
        for (int tries = 0; ports.size() < nodes && tries < nodes + ADDRESS_TRIES; tries++) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            LocalPorts own =
                    at("127." + random.nextInt(1, 255) + "." + random.nextInt(1, 255) + "." + random.nextInt(1, 255));
            if (own.areFree()) {
                ports.add(own);
            }
        }
        return ports.size() == nodes ? ports : freeOnOneAddress(nodes);
    }

    private boolean areFree() {
        for (int port : new int[] {api, raft, http, node}) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(host, port));
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static List<LocalPorts> freeOnOneAddress(int nodes) throws IOException {
        List<Integer> free = FreePorts.find(4 * nodes);
        List<LocalPorts> ports = new ArrayList<>();
        for (int i = 0; i < free.size(); i += 4) {
            ports.add(new LocalPorts(LOOPBACK, free.get(i), free.get(i + 1), free.get(i + 2), free.get(i + 3), 0));
        }
        return ports;
    }
}
