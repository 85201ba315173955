package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.QueueGroupConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plan gives the verdict of its action, and changes nothing. */
@Timeout(120)
class PlansIT extends HealthyCluster {
    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
        client.topics().create("old", 1, 1);
        client.queueGroups().create("old", "g", QueueGroupConfig.builder().build());
    }

    private static String run(int exitCode, String words) {
        return CommandLineRun.run(exitCode, (words + " --address " + cluster.address(1)).split(" "));
    }

    private static void assertSameVerdict(int exitCode, String words) {
        String before = run(0, "export");
        run(exitCode, words + " --plan");
        assertThat(run(0, "export")).isEqualTo(before);
        run(exitCode, words);
    }

    private String apply(String yaml) throws IOException {
        return "apply -f " + Files.writeString(folder.resolve("c.yaml"), yaml);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1|topics: {a: {queue-groups: {g: {lease: 1d}}}}",
                "1|topics: {old: {queue-groups: {g: {lease: 1d}}}}",
                "1|topics: {old: {queue-groups: {h: {dead-letter-topic: missing}}}}",
                "1|topics: {old: {replicas: 5}}",
                "1|consumer-groups: {c: {session-timeout: 1ms}}",
                "0|topics: {old: {queue-groups: {g: {lease: 7s}, i: {dead-letter-topic: b}}}, b: {queue-groups: {g: {}}}}",
                "0|consumer-groups: {d: {}}"
            })
    void shouldJudgeAFileAsApplyDoes(int exitCode, String yaml) throws IOException {
        assertSameVerdict(exitCode, apply(yaml));
    }

    @Test
    void shouldCheckTheConditionsOfADeletion() {
        run(0, "declared-queue create q");
        new HttpCaller(cluster).post(1, "/v1/exchanges:publish", "{\"routingKey\":\"q\"}");

        assertSameVerdict(1, "declared-queue delete q --if-empty");
        assertSameVerdict(0, "declared-queue delete q");
        assertSameVerdict(1, "exchange delete amq.direct");
    }
}
