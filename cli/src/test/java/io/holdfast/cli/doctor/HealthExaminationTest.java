package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HealthDescription;
import io.holdfast.client.HealthDescription.DrainingGroup;
import io.holdfast.client.Replication;
import io.holdfast.client.Replication.Condition;
import io.holdfast.client.Replication.State;
import io.holdfast.client.TopicPartition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HealthExaminationTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000);
    private static final Replication HEALTHY = group(Condition.HEALTHY, State.IN_SYNC, State.IN_SYNC);

    @Test
    void shouldAdviseToWaitOnlyIfReplicasCanCatchUp() {
        Replication copying = group(Condition.UNDER_REPLICATED, State.IN_SYNC, State.EMPTY);

        assertThat(report(HEALTHY, copying))
                .contains("orders/0", "node 3 came back empty", "wait")
                .doesNotContain("recover");
        assertThat(report(group(Condition.MAJORITY_DOWN, State.DOWN, State.EMPTY), copying))
                .contains("start the nodes that are down (2)", "node recover")
                .doesNotContain("wait");
    }

    @Test
    void shouldLeaveWorkingMetadataOutOfTheRecovery() {
        assertThat(report(HEALTHY, group(Condition.MAJORITY_LOST, State.EMPTY, State.EMPTY)))
                .contains("--any-replica", "cluster recover --lost 2,3")
                .doesNotContain("node recover", "wait");
    }

    @Test
    void shouldNameDeletedQueuesWhoseLettersDoNotLeave() {
        assertThat(report(
                        HEALTHY,
                        HEALTHY,
                        new DrainingGroup("jobs", "__holdfast-deleted-7", Instant.EPOCH),
                        new DrainingGroup("live/mail", "live", Instant.EPOCH),
                        new DrainingGroup("recent", "other", NOW)))
                .contains("deleted queue jobs", "topic delete __holdfast-deleted-7", "live/mail")
                .doesNotContain("topic delete live", "recent");
    }

    @Test
    void shouldNameEachTroubledDiskOnce() {
        Findings findings = new Findings();
        Map<Integer, String> troubles = Map.of(1, "the disk of /a hangs", 2, "the disk of /b is slow");

        new HealthExamination(
                        findings,
                        new HealthDescription(
                                0,
                                0,
                                HEALTHY,
                                Map.of(),
                                Map.of(1, "the disk of /a hangs"),
                                List.of(),
                                List.of(),
                                troubles,
                                List.of()),
                        HEALTHY)
                .run(NOW);

        assertThat(findings.hasProblem()).isTrue();
        assertThat(findings.all())
                .extracting(Findings.Finding::what)
                .containsExactlyInAnyOrder("node 1: the disk of /a hangs", "node 2: the disk of /b is slow");
    }

    private static Replication group(Condition condition, State second, State third) {
        return new Replication(condition, Map.of(1, State.IN_SYNC, 2, second, 3, third));
    }

    private static String report(Replication metadata, Replication partition, DrainingGroup... draining) {
        Findings findings = new Findings();
        new HealthExamination(
                        findings,
                        new HealthDescription(
                                0,
                                0,
                                metadata,
                                Map.of(new TopicPartition("orders", 0, 7), partition),
                                Map.of(),
                                List.of(draining),
                                List.of(),
                                Map.of(),
                                List.of()),
                        metadata)
                .run(NOW);
        return findings.all().toString();
    }
}
