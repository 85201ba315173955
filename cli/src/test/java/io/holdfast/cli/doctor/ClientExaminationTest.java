package io.holdfast.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientExaminationTest {
    /** A new coordinator knows no rates yet. */
    @Test
    void shouldNotNameAMemberWhileTheBacklogMoves() {
        assertThat(report(Duration.ofSeconds(10), partition(0, "busy", 0))).isEqualTo("[]");
    }

    @Test
    void shouldNameTheSlowestMemberOfAStalledGroup() {
        assertThat(report(Duration.ofMinutes(1), partition(0, "busy", 50), partition(1, "hung", 0.5)))
                .contains("member hung")
                .doesNotContain("busy");
    }

    @Test
    void shouldNotBlameAMemberForAPartitionWithoutAnOwner() {
        assertThat(report(Duration.ofMinutes(1), partition(0, "busy", 50), partition(1, "", 0)))
                .isEqualTo("[]");
    }

    private static ConsumerGroupDescription.Partition partition(int number, String member, double rate) {
        return new ConsumerGroupDescription.Partition(
                TopicPartition.of("t", number),
                member,
                1,
                "",
                0L,
                0,
                9,
                9,
                Duration.ofHours(1),
                rate,
                0,
                null,
                null,
                "");
    }

    private static String report(Duration stalledFor, ConsumerGroupDescription.Partition... partitions) {
        ConsumerGroup group =
                new ConsumerGroup("g", ConsumerGroupConfig.builder().build(), Instant.EPOCH, List.of("t"), 2);
        Findings findings = new Findings();
        ClientExamination.members(
                new ConsumerGroupDescription(group, List.of(), List.of(partitions)),
                List.of(new GroupBacklogs.Backlog(false, "t", "g", 9, null, 0, null, "", stalledFor)),
                findings);
        return findings.all().toString();
    }
}
