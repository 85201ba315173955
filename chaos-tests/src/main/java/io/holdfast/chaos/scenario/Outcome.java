package io.holdfast.chaos.scenario;

import io.holdfast.chaos.check.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param environment name of the environment
 * @param problems reasons of a failure that the checkers do not report; empty if there are none
 * @param verdicts results of the checkers, by history
 * @param progress by workload; empty if the run did not finish
 * @param beganNanos start of the run, on the clock of the samples
 */
public record Outcome(
        Scenario scenario,
        long seed,
        String environment,
        Path folder,
        double seconds,
        List<String> problems,
        Map<String, List<Verdict>> verdicts,
        Map<String, Progress> progress,
        List<Run.Fault> faults,
        List<Integer> nodes,
        long beganNanos) {

    public boolean isPassed() {
        return problems.isEmpty()
                && verdicts.values().stream().flatMap(List::stream).allMatch(Verdict::isValid);
    }

    /** Whether the run has reached its final checks. */
    public boolean isFinished() {
        return !progress.isEmpty();
    }

    /** Examples of the violations, each with the name of its history. */
    public List<String> anomalies() {
        List<String> anomalies = new ArrayList<>();
        verdicts.forEach((history, all) ->
                all.forEach(verdict -> verdict.examples().forEach(example -> anomalies.add(history + ": " + example))));
        return anomalies;
    }

    /** The lines of the checkers' tables. */
    public List<String> tables() {
        return verdicts.values().stream()
                .flatMap(List::stream)
                .flatMap(verdict -> verdict.table().stream())
                .toList();
    }

    public long okCount() {
        return verdicts.values().stream()
                .flatMap(List::stream)
                .mapToLong(Verdict::ok)
                .sum();
    }

    /**
     * The longest time in seconds in which a workload got no acknowledgement, over all workloads. It can be the time from the last
     * acknowledgement to the end of the workload.
     */
    public double longestGapSeconds() {
        return progress.values().stream()
                .mapToDouble(Progress::longestGapSeconds)
                .max()
                .orElse(0);
    }
}
