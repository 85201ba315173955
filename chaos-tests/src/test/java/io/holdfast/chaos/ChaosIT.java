package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.cli.Main;
import io.holdfast.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code holdfast chaos run} as a user does: a few scenarios in CI, all of them with -Pchaos or -Psoak. */
@Tag("alone")
@Tag("loss")
class ChaosIT {
    private static final String WHICH = System.getProperty("holdfast.chaos", "smoke");
    private static final String MINUTES = System.getProperty("holdfast.chaos.minutes", "0.2");
    private static final long SEED = Seeds.first();

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // each scenario has a limit of its own
    void shouldLoseNothingWhateverHappens() throws Exception {
        Path out = Files.createTempDirectory("holdfast-test-");
        List<String> command =
                new ArrayList<>(List.of("chaos", "run", "--minutes", MINUTES, "--seed", Long.toString(SEED)));
        command.addAll(List.of("--workloads", "all", "--out", out.toString()));
        switch (WHICH) {
            case "smoke" -> command.add("--smoke");
            case "all" -> {}
            default -> command.addAll(List.of("--scenario", WHICH));
        }

        int exit = Main.execute(command.toArray(new String[0]));

        assertThat(exit)
                .as("exit code; reports and logs are in %s; outcomes: %s", out, outcomes(out))
                .isZero();
        assertThat(CommandLineRun.run(0, "chaos", "list")).contains("partition-then-power");
        assertThat(Main.execute(verifyCommand(out))).as("exit code of verify").isZero();
        LocalCluster.deleteTree(out);
    }

    /** The summaries of the scenarios. A build server often keeps nothing but the message of a failure. */
    private static List<String> outcomes(Path out) throws IOException {
        List<String> outcomes = new ArrayList<>();
        try (Stream<Path> files =
                Files.find(out, 2, (file, attributes) -> file.endsWith("outcome.json") || file.endsWith("broken"))) {
            for (Path file : files.sorted().toList()) {
                outcomes.add(Files.readString(file));
            }
        }
        return outcomes;
    }

    /** Judges a history of the run again. */
    private static String[] verifyCommand(Path out) throws IOException {
        try (Stream<Path> files = Files.walk(out)) {
            Path history = files.filter(file -> file.toString().endsWith(".jsonl"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
            return new String[] {"verify", history.toString()};
        }
    }
}
