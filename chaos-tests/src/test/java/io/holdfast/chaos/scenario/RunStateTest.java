package io.holdfast.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.History;
import io.holdfast.chaos.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Outcomes from the files that a killed run leaves. */
class RunStateTest {
    @TempDir
    Path folder;

    @Test
    void shouldReportCountsAndFaultsButNeitherAPassNorALoss() throws IOException {
        killAfterSendsAt(0, 1);

        Outcome outcome = outcome();

        assertThat(outcome.isPassed()).isFalse();
        assertThat(outcome.okCount()).isEqualTo(2);
        assertThat(outcome.anomalies()).isEmpty();
        assertThat(report())
                .content()
                .contains("not finished", "down, 1.0 to 2.0 s", "node 2 stopped by itself")
                .doesNotContain("passed", "class=\"ok\"");
    }

    @Test
    void shouldReportTheViolationsSoFar() throws IOException {
        killAfterSendsAt(0, 0);

        assertThat(report()).content().contains("inconsistent-offsets");
    }

    @Test
    void shouldReportAHistoryThatCannotBeRead() throws IOException {
        killAfterSendsAt(0);
        Files.writeString(folder.resolve("log.jsonl"), "garbage\n");

        assertThat(report()).content().contains("cannot check log");
    }

    @Test
    void shouldReportARunThatLeftNoFile() throws IOException {
        assertThat(report()).content().contains("not finished");
    }

    private void killAfterSendsAt(long... offsets) throws IOException {
        Path file = folder.resolve("log.jsonl");
        try (History history = new History(file, System.nanoTime())) {
            for (int value = 0; value < offsets.length; value++) {
                history.invoke(0, "send", List.of(List.of("send", 0, value)));
                history.complete(0, Event.Type.OK, "send", List.of(List.of("send", 0, List.of(offsets[value], value))));
            }
        }
        Files.writeString(file, "{\"index\":", StandardOpenOption.APPEND);
        List<Run.Fault> faults = List.of(new Run.Fault(1, "down", 1_000_000_000, 2_000_000_000));
        new RunState("processes", List.of(1, 2), 3, List.of("log"), faults, List.of("node 2 stopped by itself"))
                .save(folder);
    }

    private Outcome outcome() throws IOException {
        return RunState.unfinished(Scenarios.find("kill").orElseThrow(), 7, folder, "the run was interrupted");
    }

    private Path report() throws IOException {
        return Report.write(outcome(), Workloads.Choice.GRPC, Duration.ofMinutes(1));
    }
}
