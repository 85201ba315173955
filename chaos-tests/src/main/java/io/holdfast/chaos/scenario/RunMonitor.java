package io.holdfast.chaos.scenario;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.cli.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Shows the steps, faults and counts of a run on standard error, and saves its {@link RunState} with each line. Thread-safe. */
final class RunMonitor implements AutoCloseable {
    private static final long COUNTS_EVERY_MS = 5_000;

    private final Environment environment;
    private final Path folder;
    private final List<Workload> workloads;
    private final long beganNanos;
    private final FaultLog faults;
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final Timer timer = new Timer("counts", true);

    RunMonitor(Environment environment, Path folder, List<Workload> workloads, long beganNanos) {
        this.environment = environment;
        this.folder = folder;
        this.workloads = workloads;
        this.beganNanos = beganNanos;
        faults = new FaultLog(workloads, beganNanos, this::show);
    }

    FaultLog faults() {
        return faults;
    }

    /** The list to which the run adds its problems. */
    List<String> problems() {
        return problems;
    }

    /** Shows the counts until it is closed. */
    void showCounts() {
        TimerTask task = new TimerTask() {
            @Override
            public void run() {
                show(workloads.stream()
                        .map(workload -> workload.name() + " " + workload.okCount())
                        .collect(Collectors.joining(", ", "acknowledged: ", "")));
            }
        };
        timer.schedule(task, COUNTS_EVERY_MS, COUNTS_EVERY_MS);
    }

    synchronized void show(String text) {
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        List<String> names = workloads.stream().map(Workload::name).toList();
        try {
            new RunState(environment.kind(), environment.nodes(), seconds, names, faults.all(), List.copyOf(problems))
                    .save(folder);
        } catch (IOException e) {
            Output.error("holdfast: the report of an interrupted run would be out of date: " + e);
        }
        Output.error(String.format(Locale.ROOT, "%5.0f s  %s", seconds, text));
    }

    @Override
    public void close() {
        timer.cancel();
    }
}
