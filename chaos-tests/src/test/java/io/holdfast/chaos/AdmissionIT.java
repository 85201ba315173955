package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a copy whose user may not see enough to tell whether they would delete records. */
class AdmissionIT extends HealthyCluster {
    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
    }

    @Test
    void shouldRemoveTheLimitForSubjectsIfTheUserMayNotCountThem(@TempDir Path folder) throws Exception {
        StreamConfig jobs = StreamConfig.builder()
                .settled(SettledRetention.WORK_QUEUE)
                .subjectRecordsMax(2)
                .build();
        client.topics()
                .create(
                        "jobs",
                        TopicConfig.builder().subjects(List.of("jobs.*")).stream(jobs)
                                .build());
        try (Producer producer = client.newProducer()) {
            for (String subject : List.of("jobs.a", "jobs.a", "jobs.b", "jobs.b")) {
                producer.send(ProducerRecord.of("jobs", null, new byte[1]).withSubject(subject))
                        .join();
            }
        }
        backup("admin", "create " + folder);
        client.topics().delete("jobs");
        CertificateAuthority.open(cluster.certificates()).createClient("blind", Duration.ofDays(1));
        client.security().createUser("blind", null, List.of());
        client.security()
                .grant(Stream.of(Action.CREATE, Action.ALTER, Action.PUBLISH, Action.DELETE)
                        .map(action -> new Permission("blind", action, ResourceType.TOPIC, "jobs"))
                        .toList());
        client.security().grant(List.of(new Permission("blind", Action.CREATE, ResourceType.SUBJECT, "jobs.*")));

        assertThat(backup("blind", "restore " + folder + " --topic jobs"))
                .contains("holdfast topic update jobs --retain-per-subject 2");

        assertThat(client.topics().get("jobs").config().stream().subjectRecordsMax())
                .isZero();
        assertThat(client.streams().describe("jobs").records()).isEqualTo(4);
    }

    private static String backup(String user, String arguments) {
        String line = "backup %s --address %s --certificates %s"
                .formatted(arguments, cluster.address(1), cluster.certificates().resolve(user));
        return CommandLineRun.run(0, line.split(" "));
    }
}
