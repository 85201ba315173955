package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedBacklog;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.WriteOutcome;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PreparedExaminationTest {
    private static final Instant NOW = Instant.EPOCH;

    private final Findings findings = new Findings();
    private final PreparedExamination examination = new PreparedExamination(findings, NOW);

    @Test
    void shouldNameOnlyTheGroupsOfOldRecords() {
        examination.examine(
                List.of(backlog("young", 299), backlog("-orders", 600)),
                topic -> List.of(record("shop", 600), record("shop", 400), record("healthy", 1)));

        assertThat(findings.all()).singleElement().satisfies(finding -> {
            assertThat(finding.what()).contains("'-orders' has waited 10m", "3 undecided");
            assertThat(finding.advice()).contains("group 'shop', or").endsWith("list --prepared -- -orders");
        });
    }

    @Test
    void shouldWarnOfTheOldestTopicsWithoutReadingRecords() {
        examination.examine(
                IntStream.range(0, 7).mapToObj(i -> backlog("t" + i, 600 + i)).toList(), topic -> {
                    throw new HoldfastException(ErrorReason.PERMISSION_DENIED, WriteOutcome.NOT_APPLIED, "denied");
                });

        assertThat(findings.all()).hasSize(6);
        assertThat(findings.all().get(5).what()).endsWith("t1, t0");
    }

    private static PreparedBacklog backlog(String topic, int seconds) {
        return new PreparedBacklog(topic, 3, NOW.minusSeconds(seconds));
    }

    private static PreparedRecord record(String group, int seconds) {
        return new PreparedRecord("1", "m", group, NOW.minusSeconds(seconds), ProducerRecord.of("t", null, null));
    }
}
