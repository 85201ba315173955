package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the files that loads have written. Their names are WORKLOAD-SYSTEM-ROUND.json. */
final class Results {
    private static final Pattern NAME = Pattern.compile("(\\w+)-(\\w+)-(\\d+)\\.json");
    private static final Set<String> UNCOUNTED = Set.of("warm");

    private Results() {}

    /** By workload, then by system. Each system has its rounds in the same order. */
    static Map<String, Map<String, List<JsonNode>>> read(Path folder) throws IOException {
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

    /** Median over the runs of the sum of the named figures; NaN if no run has them. */
    static double median(List<JsonNode> runs, String... pointers) {
        return median(runs.stream()
                .mapToDouble(run -> Arrays.stream(pointers)
                        .mapToDouble(pointer -> run.at(pointer).asDouble(Double.NaN))
                        .sum()));
    }

    /** Leaves out NaN, and is NaN if no value remains. */
    static double median(DoubleStream values) {
        double[] sorted = values.filter(value -> !Double.isNaN(value)).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
