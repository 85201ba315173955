package io.holdfast.chaos.command;

import io.holdfast.chaos.scenario.Outcome;
import io.holdfast.chaos.scenario.Scenario;
import io.holdfast.cli.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** The standard output of {@code chaos run}: a row for each scenario, and details below it. Scripts read the first two columns. */
final class ResultTable {
    private boolean hasHeader;

    void skipped(Scenario scenario, String reason) {
        row(scenario, "skipped", reason);
    }

    /** @param summary as {@link OneScenario} writes it */
    void finished(Scenario scenario, JsonNode summary, Path report) {
        row(
                scenario,
                summary.get("passed").asBoolean() ? "passed" : "FAILED",
                String.format(
                        Locale.ROOT,
                        "%8.0f %7d %8d %7.1f s  %s",
                        summary.get("seconds").asDouble(),
                        summary.get("faults").asInt(),
                        summary.get("ok").asLong(),
                        summary.get("longestGapSeconds").asDouble(),
                        report));
        summary.get("problems").forEach(problem -> detail(problem.asString()));
        summary.get("anomalies").forEach(anomaly -> detail(anomaly.asString()));
        summary.get("tables").forEach(line -> detail(line.asString()));
    }

    void stopped(Outcome outcome, Path report) {
        row(outcome.scenario(), "STOPPED", "see " + outcome.folder());
        seen(outcome, report);
    }

    void broken(Outcome outcome, Path report, int exit) throws IOException {
        row(outcome.scenario(), "BROKEN", "exit code " + exit + ": see " + outcome.folder());
        Path reason = outcome.folder().resolve("broken");
        if (Files.exists(reason)) {
            Files.readAllLines(reason).forEach(ResultTable::detail);
        }
        seen(outcome, report);
    }

    private static void seen(Outcome outcome, Path report) {
        outcome.problems().forEach(ResultTable::detail);
        outcome.anomalies().forEach(ResultTable::detail);
        detail("faults: " + outcome.faults().size() + ", ok: " + outcome.okCount() + ", report: " + report);
    }

    /** The header comes with the first row, so that the progress of the run is not between them. */
    private void row(Scenario scenario, String result, String rest) {
        if (!hasHeader) {
            Output.line(String.format(
                    Locale.ROOT, "%-29s %8s %7s %8s %9s  %s", "scenario", "seconds", "faults", "ok", "gap", "report"));
            hasHeader = true;
        }
        Output.line(String.format(Locale.ROOT, "%-20s %-8s %s", scenario.name(), result, rest));
    }

    private static void detail(String line) {
        Output.line("    " + line);
    }
}
