package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Prints the table of bench/transactions.sh. Arguments: folder of the results, command. */
final class TransactionTable {
    private TransactionTable() {}

    public static void main(String[] arguments) throws IOException {
        System.out.printf(Locale.ROOT, """
                # Transactions beside Kafka

                Medians over the rounds, with %d cores for three nodes and the client, by

                    %s

                | records | partitions | system | commits/s | p50, ms | p99, ms | servers' CPU ms per commit | commits measured |
                |---|---|---|---|---|---|---|---|
                """, Runtime.getRuntime().availableProcessors(), arguments[1]);
        Results.read(Path.of(arguments[0])).values().stream()
                .flatMap(systems -> systems.entrySet().stream())
                .sorted(by("/records").thenComparing(by("/partitions")))
                .forEach(system -> row(system.getKey(), system.getValue()));
    }

    private static Comparator<Map.Entry<String, List<JsonNode>>> by(String pointer) {
        return Comparator.comparingDouble(system -> Results.median(system.getValue(), pointer));
    }

    private static void row(String system, List<JsonNode> runs) {
        System.out.printf(
                Locale.ROOT,
                "| %,.0f | %.0f | %s | %.1f | %.1f | %.1f | %.1f | %,.0f |%n",
                Results.median(runs, "/records"),
                Results.median(runs, "/partitions"),
                system,
                Results.median(runs, "/commitsPerSecond"),
                Results.median(runs, "/p50Ms"),
                Results.median(runs, "/p99Ms"),
                Results.median(runs, "/serverCpuMsPerCommit"),
                Results.median(runs, "/commits"));
    }
}
