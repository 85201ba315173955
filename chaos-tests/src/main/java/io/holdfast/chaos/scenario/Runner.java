package io.holdfast.chaos.scenario;

import io.holdfast.chaos.check.Checkers;
import io.holdfast.chaos.check.Verdict;
import io.holdfast.chaos.environment.Ability;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.cli.Output;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Runs a scenario, and checks its results. */
public final class Runner {
    private static final Map<Ability, String> CLIENT_CLASSES = Map.of(
            Ability.ROCKETMQ_CLIENT, "/org/apache/rocketmq/client/ClientConfig.class",
            Ability.PULSAR_CLIENT, "/org/apache/pulsar/client/impl/PulsarClientImpl.class");

    private static final Duration START_PATIENCE = Duration.ofMinutes(4);
    private static final int OPERATIONS_BEFORE = 20;

    private final Layout layout;
    private final long seed;
    private final Duration length;
    private final Workloads.Choice choice;

    /** Creates the environment of a run. */
    @FunctionalInterface
    public interface Layout {
        Environment layOut(Path folder, Scenario scenario) throws IOException;
    }

    public Runner(Layout layout, long seed, Duration length, Workloads.Choice choice) {
        this.layout = layout;
        this.seed = seed;
        this.length = length;
        this.choice = choice;
    }

    /**
     * Runs a scenario and checks its results.
     *
     * @param folder for data, logs and histories. This method creates it and does not delete it
     * @throws UnsupportedOperationException if the environment does not support a fault that the scenario needs
     */
    public Outcome run(Scenario scenario, Path folder) throws IOException {
        Files.createDirectories(folder);
        try (Environment environment = layout.layOut(folder.resolve("nodes"), scenario)) {
            Set<Ability> missing = new TreeSet<>(scenario.needs());
            missing.removeAll(environment.abilities());
            CLIENT_CLASSES.forEach((ability, file) -> {
                if (Runner.class.getResource(file) != null) {
                    missing.remove(ability);
                }
            });
            if (!missing.isEmpty()) {
                throw new UnsupportedOperationException(
                        String.join(", ", missing.stream().map(Ability::words).toList()));
            }
            while (environment.nodes().size() < Scenario.NODES) {
                environment.add();
            }
            if (scenario.needs().contains(Ability.BUCKET)) {
                environment.startBucket();
            }
            RunState.starting(environment).save(folder);
            Output.error(scenario.name() + ": starting " + environment.nodes().size() + " nodes in "
                    + environment.kind() + ", seed " + seed);
            for (int node : environment.nodes()) {
                environment.start(node);
            }
            for (int node : environment.nodes()) {
                environment.awaitReady(node, START_PATIENCE);
            }
            return work(scenario, folder, environment);
        }
    }

    private Outcome work(Scenario scenario, Path folder, Environment environment) throws IOException {
        long began = System.nanoTime();
        boolean clocksAreRight = !scenario.needs().contains(Ability.CLOCK);
        List<Workload> workloads = new ArrayList<>();
        for (Workload.Maker maker : scenario.more().chosen(choice, clocksAreRight)) {
            workloads.add(maker.make(environment, folder, began, seed));
        }
        RunMonitor monitor = new RunMonitor(environment, folder, workloads, began);
        List<String> problems = monitor.problems();
        try (monitor;
                HoldfastClient client = HoldfastClient.connect(environment.clients())) {
            monitor.show("creating the topics of " + workloads.size() + " workloads");
            atOnce(workloads, Workload::prepare, problems);
            if (!problems.isEmpty()) {
                throw new IOException("the workloads could not be prepared: " + problems);
            }
            workloads.forEach(Workload::start);
            monitor.showCounts();
            Run run = new Run(environment, client, workloads, seed, monitor.faults(), length, folder);
            boolean goesOn = attempt(problems, () -> {
                run.awaitProgress(OPERATIONS_BEFORE);
                run.begin();
                scenario.faults().inject(run);
            });
            problems.addAll(died(run));
            monitor.show("no more faults; the clients finish");
            // After a failure, the checkers still check everything that can be read.
            boolean isWorking =
                    attempt(problems, run::mend) && goesOn && workloads.stream().noneMatch(Workload::isStopping);
            if (isWorking) {
                attempt(problems, () -> run.awaitProgress(OPERATIONS_BEFORE));
                atOnce(workloads, Workload::endWhenEnough, problems);
            }
            List<Workload> silent = atOnce(workloads, Workload::stop, problems);
            monitor.show("reading all records");
            atOnce(silent, run::awaitCaughtUp, problems);
            atOnce(silent, Workload::readAll, problems);
            problems.addAll(died(run));
            monitor.show("checking the histories");
        } finally {
            for (Workload workload : workloads) {
                workload.close();
            }
        }
        List<Run.Fault> faults = monitor.faults().all();
        if (!scenario.needs().isEmpty() && faults.isEmpty()) {
            problems.add("no result: no fault was injected");
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        Map<String, List<Verdict>> verdicts = new LinkedHashMap<>();
        Map<String, Progress> progress = new LinkedHashMap<>();
        for (Workload workload : workloads) {
            verdicts.put(workload.name(), Checkers.check(workload.history().file()));
            Progress own = new Progress(workload.samples(), began, workload.stoppedNanos());
            progress.put(workload.name(), own);
            own.shortfall().ifPresent(shortfall -> problems.add("no result: " + workload.name() + " " + shortfall));
        }
        return new Outcome(
                scenario,
                seed,
                environment.kind(),
                folder,
                seconds,
                problems,
                verdicts,
                progress,
                faults,
                environment.nodes(),
                began);
    }

    private interface Attempt {
        void make() throws Exception;
    }

    /** Whether it succeeded. If not, the reason is added to the problems. */
    private static boolean attempt(List<String> problems, Attempt attempt) {
        try {
            attempt.make();
            return true;
        } catch (Exception e) {
            problems.add(e + (e.getCause() == null ? "" : ": " + e.getCause()));
            return false;
        }
    }

    /**
     * Runs a step of each workload on a separate thread, and waits for all of them.
     *
     * @param problems gets the reason of each failure
     * @return workloads whose step succeeded
     */
    static List<Workload> atOnce(List<Workload> workloads, Consumer<Workload> step, List<String> problems) {
        Map<Workload, CompletableFuture<Void>> steps = new LinkedHashMap<>();
        workloads.forEach(workload -> steps.put(
                workload,
                CompletableFuture.runAsync(
                        () -> step.accept(workload), task -> new Thread(task, workload.name()).start())));
        List<Workload> done = new ArrayList<>();
        steps.forEach((workload, one) -> attempt(problems, () -> {
            try {
                one.join();
                done.add(workload);
            } catch (CompletionException e) {
                throw new IllegalStateException(workload.name() + " failed", e.getCause());
            }
        }));
        return done;
    }

    private static List<String> died(Run run) {
        return run.diedByThemselves().stream()
                .map(node -> "node " + node + " stopped by itself")
                .toList();
    }
}
