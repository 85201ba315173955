package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.doctor.Findings.Finding;
import io.holdfast.cli.doctor.Findings.Severity;
import io.holdfast.client.Engine;
import io.holdfast.client.EngineFinding;
import io.holdfast.client.EngineStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineExaminationTest {
    private static final EngineFinding DOWN = new EngineFinding("node 2 is down", "start node 2");

    @Test
    void shouldWarnOfALoadThatHasOutgrownRatis() {
        EngineFinding outgrown = new EngineFinding("outgrown", "move");

        assertThat(examine(new EngineStatus(Engine.RATIS, 9, 0, List.of(), false, null, List.of())))
                .isEmpty();
        assertThat(examine(new EngineStatus(Engine.RATIS, 9, 0, List.of(), false, outgrown, List.of())))
                .containsExactly(new Finding(Severity.WARNING, "outgrown", "move"));
    }

    @Test
    void shouldCallOnlyAStuckMoveAProblem() {
        assertThat(examine(new EngineStatus(Engine.SHARED, 9, 2, List.of(DOWN), false, null, List.of())))
                .allMatch(finding -> finding.severity() == Severity.WARNING)
                .extracting(Finding::what)
                .containsExactly(
                        "7 of 9 partitions have moved to the shared engine",
                        "the move to the shared engine waits: node 2 is down");
        assertThat(examine(new EngineStatus(Engine.SHARED, 9, 2, List.of(DOWN), true, null, List.of())))
                .contains(new Finding(
                        Severity.PROBLEM, "the move to the shared engine is stuck: node 2 is down", "start node 2"));
    }

    private static List<Finding> examine(EngineStatus status) {
        Findings findings = new Findings();
        new EngineExamination(findings).examine(status);
        return findings.all();
    }
}
