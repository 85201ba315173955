package io.holdfast.bench.peer;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;

/** Writes a table with the results of all systems. Arguments: folder of the results, file to write, command. */
final class PeerTable {
    private PeerTable() {}

    public static void main(String[] arguments) throws IOException {
        StringBuilder table = new StringBuilder();
        table.append("# Holdfast beside Kafka\n\n")
                .append("Made on ")
                .append(LocalDate.now(ZoneOffset.UTC))
                .append(", with ")
                .append(Runtime.getRuntime().availableProcessors())
                .append(" cores for three nodes and the client, by\n\n    ")
                .append(arguments[2])
                .append(
                        "\n\nMedians over the rounds. The script explains the names of the workloads and systems."
                                + "\nCPU is that of all processes, client included. Failed records are the sum of all rounds; times leave them out.\n\n");
        table.append(
                "| workload | system | MB/s | ack p50, ms | ack p99, ms | end to end p50, ms | CPU ms per MB | failed records |\n");
        table.append("|---|---|---|---|---|---|---|---|\n");
        Results.read(Path.of(arguments[0]))
                .forEach((workload, systems) -> systems.forEach((system, runs) -> table.append("| ")
                        .append(workload)
                        .append(" | ")
                        .append(system)
                        .append(cell(runs, "/megabytesPerSecond"))
                        .append(cell(runs, "/acknowledgement/p50Ms"))
                        .append(cell(runs, "/acknowledgement/p99Ms"))
                        .append(cell(runs, "/endToEnd/p50Ms"))
                        .append(cell(runs, "/costs/clientCpuMs", "/costs/serverCpuMs"))
                        .append(" | ")
                        .append(runs.stream()
                                .mapToLong(run -> run.at("/failed").asLong())
                                .sum())
                        .append(" |\n")));
        Files.writeString(Path.of(arguments[1]), table);
        System.out.print(table);
    }

    /** Empty if the runs do not have the figures. */
    private static String cell(List<JsonNode> runs, String... pointers) {
        double median = Results.median(runs, pointers);
        return Double.isNaN(median) ? " | " : String.format(Locale.ROOT, median < 10 ? " | %.1f" : " | %.0f", median);
    }
}
