package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The file in which the scripts of one run collect their figures: a line with a name, a system and a value for each round. */
final class Figures {
    /** Follows the name of a load: its rate during the warm-up. */
    static final String COLD = " cold";
    /** Follows the name of a load: the percentage of the servers' processor time that Java's compilers took. */
    static final String COMPILERS = " compilers";

    private final List<String[]> lines;

    Figures(Path file) throws IOException {
        lines = Files.readAllLines(file).stream()
                .map(line -> line.split("\t", -1))
                .toList();
    }

    /** Has no effect unless the variable BENCH_FIGURES names a file. */
    static void add(String name, String system, double value) throws IOException {
        String file = System.getenv("BENCH_FIGURES");
        if (file != null) {
            Files.writeString(
                    Path.of(file),
                    name + "\t" + system + "\t" + value + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** NaN if no round has the figure. */
    double median(String name, String system) {
        return Results.median(lines.stream()
                .filter(line -> line[0].equals(name) && line[1].equals(system))
                .mapToDouble(line -> Double.parseDouble(line[2])));
    }
}
