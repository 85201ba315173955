package io.holdfast.bench.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import io.holdfast.client.ConnectionFilter;
import io.holdfast.client.HoldfastClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Times a page of the list of connections: see bench/connections.sh. Arguments are KEY=VALUE: address, and servers for NATS. */
final class ConnectionPages {
    private static final int PAGE = 100;
    private static final int ROUNDS = 3;
    private static final int CALLS = 300;

    private ConnectionPages() {}

    public static void main(String[] arguments) throws IOException {
        Map<String, String> given = PeerLoad.byKey(arguments);
        List<String> servers = List.of(given.get("servers").split(","));
        Deque<Socket> open = new ArrayDeque<>();
        System.out.println(
                "| round | connections | first page, median ms | search without a match |\n|---|---|---|---|");
        try (HoldfastClient client = HoldfastClient.connect(given.get("address"))) {
            for (int round = 1; round <= ROUNDS; round++) {
                for (int count : List.of(1_000, 10_000)) {
                    while (open.size() > count) {
                        open.pop().close();
                    }
                    while (open.size() < count) {
                        open.push(subscribe(servers.get(open.size() % servers.size()), open.size()));
                    }
                    medianMs(client, ""); // until the nodes have noticed all closed sockets
                    System.out.printf(
                            Locale.ROOT,
                            "| %d | %,d | %.1f | %.1f |%n",
                            round,
                            count,
                            medianMs(client, ""),
                            medianMs(client, "nobody"));
                }
            }
        }
    }

    private static Socket subscribe(String server, int number) throws IOException {
        HostAndPort address = HostAndPort.fromString(server);
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.getOutputStream()
                .write(("CONNECT {\"name\":\"device-" + number + "\"}\r\nSUB devices." + number + " 1\r\nPING\r\n")
                        .getBytes(UTF_8));
        if (new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                .lines()
                .noneMatch("PONG"::equals)) {
            throw new IOException("connection " + number + " was refused");
        }
        return socket;
    }

    private static double medianMs(HoldfastClient client, String search) {
        long[] nanos = new long[CALLS];
        for (int i = 0; i < CALLS; i++) {
            long started = System.nanoTime();
            client.connections().list(new ConnectionFilter(search, List.of(), null), "", PAGE);
            nanos[i] = System.nanoTime() - started;
        }
        Arrays.sort(nanos);
        return nanos[CALLS / 2] / 1e6;
    }
}
