package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Prints the table of bench/nats.sh or bench/mqtt.sh. Arguments: folder of the results, title, command. */
final class DeliveryTable {
    private DeliveryTable() {}

    public static void main(String[] arguments) throws IOException {
        Collection<Map<String, List<JsonNode>>> loads =
                Results.read(Path.of(arguments[0])).values();
        JsonNode shape =
                loads.iterator().next().values().iterator().next().get(0).get("shape");
        System.out.printf(
                Locale.ROOT,
                """
                # %s

                Medians over the rounds, with %d cores for the servers and the clients, by

                    %s

                | %s | load | system | deliveries/s | p50, µs | p99, µs | servers' CPU µs per delivery |
                |%s
                """,
                arguments[1],
                Runtime.getRuntime().availableProcessors(),
                arguments[2],
                shape.propertyStream().map(Map.Entry::getKey).collect(Collectors.joining(" | ")),
                "---|".repeat(shape.size() + 6));
        loads.forEach(systems -> systems.forEach(DeliveryTable::row));
    }

    private static void row(String system, List<JsonNode> runs) {
        boolean isSteady = Results.median(runs, "/rate") > 0;
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %,.0f | %s | %s | %.2f |%n",
                runs.get(0).get("shape").valueStream().map(JsonNode::asString).collect(Collectors.joining(" | ")),
                isSteady ? "steady" : "full speed",
                system,
                Results.median(runs, "/deliveriesPerSecond"),
                isSteady ? Math.round(Results.median(runs, "/p50Micros")) : "",
                isSteady ? Math.round(Results.median(runs, "/p99Micros")) : "",
                Results.median(runs, "/serverCpuMicrosPerDelivery"));
    }
}
