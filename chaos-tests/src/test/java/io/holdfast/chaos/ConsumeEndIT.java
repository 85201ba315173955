package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command consume, as a member of a group, on a topic of which one partition has no leader. */
class ConsumeEndIT extends HealthyCluster {
    private static int running;

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
        client.topics().create("jobs", 2, 1);
        try (Producer producer = client.newProducer()) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord(
                                "jobs",
                                partition,
                                null,
                                ("job-" + partition).getBytes(UTF_8),
                                List.of(),
                                System.currentTimeMillis()))
                        .join();
            }
        }
        running = cluster.leaderOf(client, "jobs", 0);
        int stopped = cluster.leaderOf(client, "jobs", 1);
        assertThat(stopped).isNotEqualTo(running);
        assertThat(consume(0, "--group", "healthy")).contains("job-0", "job-1");
        cluster.stop(stopped);
    }

    @Test
    void shouldFailAsAMemberOfAQueueGroup() {
        assertThat(consume(1, "--queue", "all")).contains("job-0").doesNotContain("job-1");
    }

    @Test
    @Tag("slow")
    void shouldFailAsAMemberOfAConsumerGroup() {
        assertThat(consume(1, "--group", "readers")).doesNotContain("job-1");
    }

    @Test
    void shouldNeedOnlyTheLeaderOfAChosenPartition() {
        assertThat(consume(0, "--queue=one", "--partition=0")).contains("job-0");
    }

    private static String consume(int exitCode, String first, String second) {
        return CommandLineRun.run(exitCode, "consume", "jobs", first, second, "-a", cluster.address(running));
    }
}
