package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.node.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A backup that the first version made, of a cluster that later versions cannot upgrade in place: a topic with 20 records, a queue
 * group that has settled six of partition 0, a consumer group that has committed seven, and a record for September 2027.
 */
class FirstBackupTest {
    @TempDir
    Path directory;

    @AfterEach
    void resetClock() {
        FixtureAge.resetClock();
    }

    @ParameterizedTest
    @EnumSource
    void shouldBeRestoredWithGroupsAndScheduledRecords(FixtureAge age) throws Exception {
        age.setClock(Instant.parse("2026-12-17T22:25:45Z"));
        Path backup = directory.resolve("backup");
        copy(
                Path.of(Objects.requireNonNull(getClass().getResource("/first-backup"))
                        .toURI()),
                backup);
        try (Node node = OneNode.start(directory.resolve("data"), OneNode.newHost());
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "verify", backup.toString());

            CommandRun.output("backup", "restore", backup.toString(), "-a", node.address());

            StoredState.assertReminder(client, "orders", age);
            assertThat(StoredState.values(client, "orders"))
                    .filteredOn(value -> !value.equals("reminder"))
                    .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 20)
                            .mapToObj(i -> "order " + i)
                            .toList());
            assertThat(client.queueGroups().describe("orders", "mail").partitions())
                    .extracting(partition -> partition.floor())
                    .containsExactly(6L, 0L);
            assertThat(client.consumerGroups().describe("billing").partitions())
                    .extracting(partition -> partition.committed())
                    .containsExactlyInAnyOrder(1L, 6L);
        }
    }

    private static void copy(Path from, Path to) throws Exception {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
