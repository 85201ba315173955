package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** Writes the tables and the plot of bench/compare.sh. Arguments: folder of the results, folder to write to, command. */
final class ComparisonTable {
    static final List<Map.Entry<String, String>> SYSTEMS = List.of(
            Map.entry("ratis", "Ratis"),
            Map.entry("shared", "shared engine"),
            Map.entry("kafka", "Kafka, no flush"),
            Map.entry("flushing", "Kafka, flushing"));

    private static final String RATE = "/megabytesPerSecond";
    private static final String CPU = "/costs/serverCpuMs";

    private final Map<String, Map<String, List<JsonNode>>> results;
    private final StringBuilder text = new StringBuilder();
    /** Waits for the first row of its table. */
    private final StringBuilder heading = new StringBuilder();

    private ComparisonTable(Map<String, Map<String, List<JsonNode>>> results) {
        this.results = results;
    }

    public static void main(String[] arguments) throws IOException {
        var results = Results.read(Path.of(arguments[0]));
        String text = new ComparisonTable(results).write(arguments[2]);
        Files.writeString(Path.of(arguments[1], "compare.md"), text);
        System.out.print(text);
        ComparisonPlot.write(results, Path.of(arguments[1], "compare.svg"));
    }

    private String write(String command) {
        text.append("# Holdfast beside Kafka\n\n    ")
                .append(command)
                .append("\n\nThree nodes and the client share ")
                .append(Runtime.getRuntime().availableProcessors())
                .append(" processors. Values are medians, with the range over the rounds in brackets.\n")
                .append("In parentheses is the processor time of the three servers in ms per MB.\n");
        for (String client : List.of("kafka", "holdfast")) {
            heading(client.equals("kafka") ? "Kafka's client" : "Holdfast's client");
            for (Workload workload : Workload.values()) {
                rows(workload.id() + "_" + client, workload.title(), workload);
            }
        }
        heading("A new cluster and a new client of Kafka write to 16 partitions");
        row("first", "first load, MB/s", runs -> figure(runs, RATE) + cost(runs));
        row("first", "seconds 30 to 40, MB/s", runs -> afterHalfAMinute(runs.get(0)));
        heading("Cold and warm: " + Workload.RATE16.title());
        results.keySet().stream()
                .filter(name -> name.startsWith("age"))
                .map(name -> Integer.valueOf(name.replaceAll("\\D", "")))
                .sorted()
                .forEach(age -> rows("age" + age + "_kafka", "after " + age + " s of load", Workload.RATE16));
        return text.toString();
    }

    private void rows(String name, String title, Workload workload) {
        if (workload.rate() == 0) {
            row(name, title + ", MB/s", runs -> figure(runs, RATE) + cost(runs));
        } else {
            row(
                    name,
                    title + ", p50 in ms",
                    runs -> figure(runs, "/acknowledgement/p50Ms") + cost(runs) + shortfall(runs, workload));
            row(name, "the same, p99", runs -> figure(runs, "/acknowledgement/p99Ms"));
        }
        row(name, "the compilers' share of the servers' time, %", runs -> figure(runs, "/compilerPercent"));
        if (workload.hasManyPartitions()) {
            row(name, "first acknowledgement of all new partitions, s", runs -> figure(runs, "/activationSeconds"));
        }
    }

    private void heading(String title) {
        heading.setLength(0);
        heading.append("\n## ").append(title).append("\n\n| load |");
        SYSTEMS.forEach(system -> heading.append(' ').append(system.getValue()).append(" |"));
        heading.append("\n|---|").append("---|".repeat(SYSTEMS.size())).append('\n');
    }

    private void row(String name, String title, Function<List<JsonNode>, String> cell) {
        Map<String, List<JsonNode>> systems = results.get(name);
        if (systems == null) {
            return;
        }
        text.append(heading).append("| ").append(title).append(" |");
        heading.setLength(0);
        for (var system : SYSTEMS) {
            List<JsonNode> runs = systems.get(system.getKey());
            text.append(' ')
                    .append(runs == null ? "" : cell.apply(runs) + failures(runs))
                    .append(" |");
        }
        text.append('\n');
    }

    private static String figure(List<JsonNode> runs, String pointer) {
        var range = values(runs, pointer).summaryStatistics();
        return number(Results.median(runs, pointer))
                + (runs.size() == 1 ? "" : " [" + number(range.getMin()) + " to " + number(range.getMax()) + "]");
    }

    private static String cost(List<JsonNode> runs) {
        return " (" + number(Results.median(runs, CPU)) + ")";
    }

    private static String shortfall(List<JsonNode> runs, Workload workload) {
        double share = Results.median(runs, "/recordsPerSecond") / workload.rate();
        return share > 0.9 ? "" : ", done after " + Math.round(100 / share) + " % of the time";
    }

    private static String failures(List<JsonNode> runs) {
        long failed = (long) values(runs, "/failed").sum();
        return failed == 0 ? "" : ", " + failed + " records failed";
    }

    private static String afterHalfAMinute(JsonNode run) {
        List<JsonNode> seconds = StreamSupport.stream(run.get("intervals").spliterator(), false)
                .filter(second -> second.get("atSeconds").asDouble() > 30
                        && second.get("atSeconds").asDouble() <= 40)
                .toList();
        return seconds.isEmpty() ? "" : number(values(seconds, RATE).average().orElseThrow());
    }

    private static DoubleStream values(List<JsonNode> nodes, String pointer) {
        return nodes.stream().mapToDouble(node -> node.at(pointer).asDouble());
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value < 20 ? "%.1f" : "%,.0f", value);
    }
}
