package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.doctor.Findings.Finding;
import io.holdfast.client.TransactionStatus;
import io.holdfast.client.TransactionStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionExaminationTest {
    private static final Instant NOW = Instant.EPOCH;

    @Test
    void shouldSayWhatToTypeForOldTransactions() {
        Findings findings = new Findings();

        new TransactionExamination(findings, NOW)
                .examine(List.of(
                        active("young", State.OPEN, 29),
                        active("stuck", State.COMMITTING, 40),
                        active("-it's", State.OPEN, 90)));

        assertThat(findings.all())
                .extracting(Finding::advice)
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("holdfast transaction abort --number 7 -- '-it'\\''s'"),
                        second -> assertThat(second).endsWith("holdfast transaction describe stuck"));
        assertThat(findings.all().get(0).what()).contains("began 1m30s ago and is open");
    }

    private static TransactionStatus active(String id, State state, int seconds) {
        return new TransactionStatus(
                id, 1, 1, state, Duration.ofMinutes(5), 7, NOW.minusSeconds(seconds), 1, null, NOW, 1);
    }
}
