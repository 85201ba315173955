package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Prints the table of bench/two-builds.sh. Arguments: folder of the results, command. */
final class BuildTable {
    private static final String CPU = "/costs/serverCpuMs";
    private static final String RATE = "/megabytesPerSecond";

    private BuildTable() {}

    public static void main(String[] arguments) throws IOException {
        System.out.printf(Locale.ROOT, """
                # This build beside another

                Medians over the rounds, with %d cores, by

                    %s

                CPU is that of the three nodes. The difference is that of this build from the other, within each round.

                | load | this, CPU ms per MB | other | difference | least and greatest | this, MB/s | other | failed records |
                |---|---|---|---|---|---|---|---|
                """, Runtime.getRuntime().availableProcessors(), arguments[1]);
        Results.read(Path.of(arguments[0]))
                .forEach((load, builds) -> row(load, builds.get("this"), builds.get("other")));
    }

    private static void row(String load, List<JsonNode> ours, List<JsonNode> others) {
        double[] percents = IntStream.range(0, ours.size())
                .mapToDouble(round -> 100 * (cpu(ours.get(round)) / cpu(others.get(round)) - 1))
                .sorted()
                .toArray();
        System.out.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f | %+.1f %% | %+.1f to %+.1f %% | %.1f | %.1f | %d |%n",
                load,
                Results.median(ours, CPU),
                Results.median(others, CPU),
                Results.median(Arrays.stream(percents)),
                percents[0],
                percents[percents.length - 1],
                Results.median(ours, RATE),
                Results.median(others, RATE),
                Stream.concat(ours.stream(), others.stream())
                        .mapToLong(run -> run.at("/failed").asLong())
                        .sum());
    }

    private static double cpu(JsonNode run) {
        return run.at(CPU).asDouble(Double.NaN);
    }
}
