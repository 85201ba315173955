package io.holdfast.bench.peer;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Prints the table of bench/nats.sh. Arguments: folder of the results, command. */
final class NatsTable {
    private NatsTable() {}

    public static void main(String[] arguments) throws IOException {
        System.out.printf(Locale.ROOT, """
                # Live messages beside nats-server

                Medians over the rounds, with %d cores for the servers and the clients, by

                    %s

                | nodes | subscribers | load | system | deliveries/s | p50, µs | p99, µs | servers' CPU µs per delivery |
                |---|---|---|---|---|---|---|---|
                """, Runtime.getRuntime().availableProcessors(), arguments[1]);
        Results.read(Path.of(arguments[0])).values().forEach(systems -> systems.forEach(NatsTable::row));
    }

    private static void row(String system, List<JsonNode> runs) {
        boolean isSteady = Results.median(runs, "/rate") > 0;
        System.out.printf(
                Locale.ROOT,
                "| %.0f | %.0f | %s | %s | %,.0f | %s | %s | %.2f |%n",
                Results.median(runs, "/nodes"),
                Results.median(runs, "/subscribers"),
                isSteady ? "steady" : "full speed",
                system,
                Results.median(runs, "/deliveriesPerSecond"),
                isSteady ? Math.round(Results.median(runs, "/p50Micros")) : "",
                isSteady ? Math.round(Results.median(runs, "/p99Micros")) : "",
                Results.median(runs, "/serverCpuMicrosPerDelivery"));
    }
}
