package io.holdfast.bench.peer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a table with the results of all systems. Arguments: folder of the results, file to write, command. */
final class PeerTable {
    private static final Pattern NAME = Pattern.compile("(\\w+)-(\\w+)-(\\d+)\\.json");

    private static final Set<String> UNCOUNTED = Set.of("warm", "fill");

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
        read(Path.of(arguments[0]))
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

    private static Map<String, Map<String, List<JsonNode>>> read(Path folder) throws IOException {
        Map<String, Map<String, List<JsonNode>>> results = new TreeMap<>();
        ObjectMapper json = new ObjectMapper();
        try (var files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches() && !UNCOUNTED.contains(name.group(1))) {
                    results.computeIfAbsent(name.group(1), w -> new TreeMap<>())
                            .computeIfAbsent(name.group(2), s -> new ArrayList<>())
                            .add(json.readTree(file.toFile()));
                }
            }
        }
        return results;
    }

    /** Median over the runs of the sum of the named figures; empty if there are none. */
    private static String cell(List<JsonNode> runs, String... pointers) {
        double[] sums = runs.stream()
                .mapToDouble(run -> Arrays.stream(pointers)
                        .mapToDouble(pointer -> run.at(pointer).asDouble(Double.NaN))
                        .sum())
                .filter(value -> !Double.isNaN(value))
                .sorted()
                .toArray();
        if (sums.length == 0) {
            return " | ";
        }
        double median = (sums[(sums.length - 1) / 2] + sums[sums.length / 2]) / 2;
        return String.format(Locale.ROOT, median < 10 ? " | %.1f" : " | %.0f", median);
    }
}
