package io.holdfast.chaos.command;

import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.environment.ContainerEnvironment;
import io.holdfast.chaos.environment.Sandbox;
import io.holdfast.chaos.report.Report;
import io.holdfast.chaos.scenario.Outcome;
import io.holdfast.chaos.scenario.RunState;
import io.holdfast.chaos.scenario.Scenario;
import io.holdfast.chaos.scenario.Scenarios;
import io.holdfast.chaos.scenario.Workloads;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.cli.Output;
import io.holdfast.cli.UntilInterrupted;
import io.holdfast.cli.local.LocalCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs scenarios one after the other. Each has its own process, and its own network namespaces if they are available. */
@Command(
        name = "run",
        description = {
            "Runs scenarios, each on a new cluster, and writes a report for each.",
            "Shows faults and counts on standard error. An interrupted run reports what it has seen.",
            "Exit code 1 if a scenario failed, or had too few faults or operations to judge it."
        })
final class ChaosRunCommand implements Callable<Integer> {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double MILLIS_PER_MINUTE = 60_000;
    private static final int SMOKE_REST_MS = 600;
    private static final int SHORT_REST_MS = 200;
    private static final int REPORT_PATIENCE_SECONDS = 60;

    /** Two processors then have time left for a node that copies its replicas. */
    private static final int USAGE_REST_MS = 2_000;

    private final ResultTable table = new ResultTable();

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--scenario",
            split = ",",
            paramLabel = "NAME",
            description = "Scenarios to run, separated by commas: see holdfast chaos list. Default: all.")
    List<String> names = List.of();

    @Option(names = "--smoke", description = "Run only the scenarios that CI runs, with few requests per second.")
    boolean smoke;

    @Option(
            names = "--workloads",
            paramLabel = "WHICH",
            description = "grpc: a short run with a light load of gRPC clients. all: the clients of all protocols."
                    + " Default: grpc with --scenario, unless --minutes or --smoke is given; otherwise all.")
    Workloads.@Nullable Choice workloads;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "How long each scenario injects faults. Its final checks take about 30 s more. Default: 0.5.")
    double minutes = 0.5;

    @Option(
            names = "--seed",
            paramLabel = "X",
            description = "The same seed repeats the schedule of faults. Default: random.")
    @Nullable
    Long seed;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Folder for reports, histories and logs. Default: a new folder in chaos-runs.")
    @Nullable
    Path out;

    @Option(names = "--keep", description = "Keep the data of the nodes, even if the run passes.")
    boolean keep;

    /** The environment of the nodes. */
    enum Where {
        AUTO,
        NAMESPACES,
        CONTAINERS,
        PROCESSES
    }

    @Option(
            names = "--environment",
            paramLabel = "WHERE",
            description =
                    "namespaces: processes in Linux network namespaces. containers: on a Docker engine. processes: on"
                            + " loopback addresses. auto: the first of these that is available. Default: auto.")
    Where where = Where.AUTO;

    @Option(
            names = "--image",
            paramLabel = "NAME",
            description = "Image for containers, from deploy/build-image.sh. Default: ${DEFAULT-VALUE}.")
    String image = "holdfast/node:local";

    @Override
    public Integer call() throws IOException {
        List<Scenario> scenarios = scenarios();
        Path folder = out == null
                ? Path.of(
                        "chaos-runs",
                        LocalDateTime.now(ZoneId.systemDefault())
                                .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)))
                : out;
        Files.createDirectories(folder);
        List<String> sandbox = where == Where.AUTO || where == Where.NAMESPACES ? Sandbox.command() : List.of();
        String imageUsed = imageUsed(sandbox);
        if (sandbox.isEmpty() && imageUsed.isEmpty() && where != Where.PROCESSES) {
            if (where != Where.AUTO) {
                throw new IOException(
                        where == Where.CONTAINERS
                                ? "build the image " + image
                                        + " with deploy/build-image.sh, start a Docker engine, and run"
                                        + " this command in a source checkout: containers are not available"
                                : "use --environment processes: namespaces are not available");
            }
            Output.line(
                    "Namespaces and containers are not available. Nodes run as processes, and scenarios that need more"
                            + " are skipped.");
        }
        try (UntilInterrupted interrupt = new UntilInterrupted(REPORT_PATIENCE_SECONDS)) {
            List<String> archive = archive();
            boolean allPassed = true;
            for (Scenario scenario : scenarios) {
                Path own = folder.toAbsolutePath().resolve(scenario.name());
                if (Files.exists(own)) {
                    throw new IOException("choose another --out: " + own + " exists");
                }
                Files.createDirectory(own);
                long ownSeed = seed == null ? ThreadLocalRandom.current().nextLong(1 << 30) : seed;
                int exit = Sandbox.run(sandbox, child(scenario, own, ownSeed, imageUsed, archive), interrupt::isWanted);
                try {
                    allPassed &= show(scenario, own, ownSeed, exit, interrupt.isWanted());
                } finally {
                    if (exit != 0 && sandbox.isEmpty()) {
                        removeNodes(own.resolve("nodes"), imageUsed);
                    }
                }
                if (interrupt.isWanted()) {
                    return 1;
                }
            }
            return allPassed ? 0 : 1;
        }
    }

    Workloads.Choice choice() {
        if (workloads != null) {
            return workloads;
        }
        boolean isFull =
                names.isEmpty() || smoke || spec.commandLine().getParseResult().hasMatchedOption("--minutes");
        return isFull ? Workloads.Choice.ALL : Workloads.Choice.GRPC;
    }

    private Duration length() {
        return Duration.ofMillis((long) (minutes * MILLIS_PER_MINUTE));
    }

    /** A short run starts too few nodes to gain from a new archive of classes. It uses the launcher's, if there is one. */
    private List<String> archive() throws IOException {
        if (choice() == Workloads.Choice.GRPC) {
            Output.error(
                    "A short run with the gRPC workloads. --workloads all adds the clients of the other protocols.");
            return List.of();
        }
        Output.error("A full run with all workloads. Preparing an archive of classes, with which nodes start sooner.");
        return NodeArchive.options();
    }

    /** For containers, and for a node that has started just before the process of the scenario died. */
    private static void removeNodes(Path nodes, String imageUsed) throws IOException {
        if (!imageUsed.isEmpty()) {
            ContainerEnvironment.removeLeftovers(nodes);
            return;
        }
        LocalCluster cluster = LocalCluster.find(nodes);
        if (cluster != null) {
            cluster.kill();
        }
    }

    /** The image for containers; empty if the nodes do not run in containers. */
    private String imageUsed(List<String> sandbox) {
        boolean wanted = where == Where.CONTAINERS || where == Where.AUTO && sandbox.isEmpty();
        return wanted && hasContainerLibrary() && ContainerEnvironment.isPossible(image) ? image : "";
    }

    /** The tar.gz does not contain this library, because it would be a third larger. */
    private static boolean hasContainerLibrary() {
        return ChaosRunCommand.class.getResource("/org/testcontainers/DockerClientFactory.class") != null;
    }

    private List<Scenario> scenarios() {
        if (names.isEmpty()) {
            return Scenarios.all().stream()
                    .filter(scenario -> !smoke || scenario.isSmoke())
                    .toList();
        }
        List<Scenario> chosen = new ArrayList<>();
        for (String name : names) {
            chosen.add(Scenarios.find(name)
                    .orElseThrow(() -> new ParameterException(
                            spec.commandLine(), "no scenario is called '" + name + "': see holdfast chaos list")));
        }
        return chosen;
    }

    private List<String> child(Scenario scenario, Path own, long ownSeed, String imageUsed, List<String> archive) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> !argument.startsWith("-agent") && !argument.startsWith("-javaagent"))
                .filter(argument -> !argument.startsWith("-XX:AOTCache")) // a JVM refuses it beside the archive
                .forEach(command::add);
        command.addAll(NodeArchive.SHORT_RUN);
        // Each sandbox has the process id 1, so two runs would share a file of counters, and print a warning.
        command.add("-XX:+PerfDisableSharedMem");
        command.addAll(archive);
        if (smoke || scenario.measuresUsage()) {
            command.add(
                    "-D" + Workload.REST_PROPERTY + "=" + (scenario.measuresUsage() ? USAGE_REST_MS : SMOKE_REST_MS));
        } else if (choice() == Workloads.Choice.GRPC && scenario.more().own().isEmpty()) {
            // A scenario with workloads of its own depends on their rate.
            command.add("-D" + Workload.REST_PROPERTY + "=" + SHORT_REST_MS);
        }
        command.addAll(List.of("-cp", NodeArchive.classPath(), OneScenario.class.getName()));
        command.addAll(List.of(
                scenario.name(),
                own.toString(),
                Long.toString(ownSeed),
                Long.toString(length().toMillis()),
                imageUsed,
                choice().name()));
        command.addAll(archive);
        return command;
    }

    /** Prints a line about a run; returns whether it counts as passed. */
    private boolean show(Scenario scenario, Path own, long ownSeed, int exit, boolean isInterrupted)
            throws IOException {
        if (exit == OneScenario.EXIT_LEFT_OUT) {
            table.skipped(scenario, Files.readString(own.resolve("left-out")));
            return true;
        }
        Path file = own.resolve("outcome.json");
        if (!Files.exists(file)) {
            String reason = isInterrupted ? "the run was interrupted" : "the run ended with exit code " + exit;
            Outcome seen = RunState.unfinished(scenario, ownSeed, own, reason);
            Path report = Report.write(seen, choice(), length());
            if (isInterrupted) {
                table.stopped(seen, report);
            } else {
                table.broken(seen, report, exit);
            }
            return false;
        }
        JsonNode summary = JSON.readTree(file.toFile());
        table.finished(scenario, summary, own.resolve("report.html"));
        boolean passed = summary.get("passed").asBoolean();
        if (passed && !keep) {
            deleteData(own.resolve("nodes"));
            LocalCluster.deleteTree(own.resolve("backup"));
        }
        return passed;
    }

    /** Deletes the data of the nodes, and keeps their logs. */
    private static void deleteData(Path nodes) throws IOException {
        try (var all = Files.list(nodes)) {
            for (Path node : all.filter(Files::isDirectory).toList()) {
                LocalCluster.deleteTree(node.resolve("data"));
                LocalCluster.deleteTree(node.resolve("faults.journal"));
            }
        }
    }
}
