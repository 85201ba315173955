package io.holdfast.chaos.command;

import com.google.common.base.Throwables;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.environment.ContainerEnvironment;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.environment.ProcessEnvironment;
import io.holdfast.chaos.environment.Sandbox;
import io.holdfast.chaos.report.Report;
import io.holdfast.chaos.scenario.Outcome;
import io.holdfast.chaos.scenario.Runner;
import io.holdfast.chaos.scenario.Scenario;
import io.holdfast.chaos.scenario.Scenarios;
import io.holdfast.chaos.scenario.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/**
 * The process in which one scenario runs. Arguments: name, folder, seed, milliseconds, image of the nodes or "" for
 * processes, choice of workloads, and further options for the nodes' JVMs. Writes {@code outcome.json} and {@code report.html}
 * into the folder, or {@code broken} with the reason why it has no outcome.
 */
final class OneScenario {
    static final int EXIT_LEFT_OUT = 4;

    private static final int FIXED_ARGUMENTS = 6;

    private OneScenario() {}

    public static void main(String[] args) throws IOException {
        Scenario scenario = Scenarios.find(args[0]).orElseThrow();
        Path folder = Path.of(args[1]);
        List<String> jvm = new ArrayList<>(scenario.measuresUsage() ? List.of() : NodeArchive.SHORT_RUN);
        jvm.addAll(Arrays.asList(args).subList(FIXED_ARGUMENTS, args.length));
        Duration length = Duration.ofMillis(Long.parseLong(args[3]));
        Workloads.Choice choice = Workloads.Choice.valueOf(args[5]);
        Runner runner =
                new Runner((where, what) -> layOut(where, what, args[4], jvm), Long.parseLong(args[2]), length, choice);
        Sandbox.endWithParent(() -> {
            if (!args[4].isEmpty()) {
                ContainerEnvironment.removeLeftovers(folder.resolve("nodes"));
            }
        });
        try {
            Outcome outcome = runner.run(scenario, folder);
            Report.write(outcome, choice, length);
            Path whole =
                    Files.write(folder.resolve("outcome.new"), new ObjectMapper().writeValueAsBytes(summary(outcome)));
            Files.move(whole, folder.resolve("outcome.json"));
            System.exit(outcome.isPassed() ? 0 : 1);
        } catch (UnsupportedOperationException e) {
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("left-out"), "the environment cannot " + e.getMessage());
            System.exit(EXIT_LEFT_OUT);
        } catch (IOException | RuntimeException e) {
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("broken"), Throwables.getStackTraceAsString(e));
            System.exit(1);
        }
    }

    private static Environment layOut(Path folder, Scenario scenario, String image, List<String> jvm)
            throws IOException {
        if (!image.isEmpty()) {
            if (scenario.isSecured()) {
                throw new UnsupportedOperationException("encrypt the connections of containers");
            }
            return ContainerEnvironment.layOut(folder, scenario.nodes(), scenario.yaml(), image);
        }
        ProcessEnvironment processes = ProcessEnvironment.layOut(
                folder,
                scenario.nodes(),
                scenario.yaml(),
                jvm,
                NodeArchive.nodeClassPath(),
                scenario.smallDiskMebibytes());
        return scenario.isSecured() ? processes.secured() : processes;
    }

    private static Map<String, Object> summary(Outcome outcome) {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("scenario", outcome.scenario().name());
        summary.put("seed", outcome.seed());
        summary.put("environment", outcome.environment());
        summary.put("passed", outcome.isPassed());
        summary.put("seconds", outcome.seconds());
        summary.put("ok", outcome.okCount());
        summary.put("faults", outcome.faults().size());
        summary.put("longestGapSeconds", outcome.longestGapSeconds());
        summary.put("problems", outcome.problems());
        summary.put("anomalies", outcome.anomalies());
        summary.put("tables", outcome.tables());
        return summary;
    }
}
