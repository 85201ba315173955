package io.holdfast.chaos;

import static io.holdfast.chaos.CommandLineRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code holdfast node repair} on a node that has no other copy. */
class SingleNodeRepairIT {
    private final EmbeddedCluster cluster = EmbeddedCluster.startWith(1, List.of(ConfigSource.NEW_CLUSTER));
    private final HoldfastClient client = cluster.connect();
    private final Path data = cluster.dataDirectory(1);

    SingleNodeRepairIT() throws IOException {}

    @BeforeEach
    void fill() {
        client.topics().create("orders", 1, 1);
        send(client, "orders");
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldKeepTheMetadataBeforeTheDamageAndUseNoIdAgain() throws IOException {
        long lostId = client.topics().create("forgotten", 1, 1).id();
        send(client, "forgotten");
        cluster.kill(1);
        Path log = NodeFiles.flipInMetadataLog(data, "forgotten");

        assertThat(repair(log.toString())).contains("continues with 1 topics", "1 partitions that were created later");

        assertThat(send(client, "orders")).isEqualTo(1);
        assertThat(client.topics().create("forgotten", 1, 1).id()).isGreaterThan(lostId);
        assertThat(data.resolve("unknown")).isDirectoryContaining("glob:**-" + lostId + "-0");
        assertThat(data.resolve("raft/metadata-discarded")).isNotEmptyDirectory();
        cluster.passed();
    }

    /** The last acknowledged change has no later entry that could vouch for it. */
    @Test
    void shouldNoticeTheLossOfTheLastChange() throws IOException {
        Path log = NodeFiles.last(NodeFiles.metadataFolder(data).resolve("current"), "log_inprogress_*");
        byte[] before = Files.readAllBytes(log);
        client.topics().create("last", 1, 1);
        cluster.kill(1);
        Files.write(log, before);

        assertThat(repair(log.toString())).contains("continues with 1 topics");
        cluster.passed();
    }

    @Test
    void shouldSkipOffsetsIfCheckpointsMayHaveGoneBack() throws IOException {
        cluster.restart(1);
        client.topics().create("young", 1, 1);
        send(client, "young");
        send(client, "orders");
        cluster.kill(1);
        Path log = NodeFiles.last(data.resolve("state"), "*.log");
        FileDamage.ZEROED.apply(log);

        assertThat(repair(log.getFileName().toString())).contains("skips 1,000,000,000 offsets");

        assertThat(send(client, "orders")).isEqualTo(1_000_000_002);
        assertThat(send(client, "young")).isGreaterThanOrEqualTo(1_000_000_000);
        assertThat(run(0, "consume", "orders", "--partition", "0", "-a", cluster.address(1)))
                .hasLineCount(3);
        assertThat(NodeFiles.last(data, "set-aside-*").resolve("state").resolve(log.getFileName()))
                .exists();
        cluster.passed();
    }

    @Test
    void shouldSetAsideTheRecordsThatNoCheckpointHas() throws IOException {
        cluster.restart(1);
        client.topics().create("young", 1, 1);
        send(client, "young");
        cluster.stop(1);
        Path segment =
                NodeFiles.last(NodeFiles.last(data.resolve("partitions"), "*").resolve("log-0"), "*.batches");
        byte[] before = Files.readAllBytes(segment);
        Path log = NodeFiles.last(data.resolve("state"), "*.log");
        FileDamage.ZEROED.apply(log);

        repair(log.getFileName().toString());

        assertThat(NodeFiles.last(data, "set-aside-*").resolve(data.relativize(segment)))
                .hasBinaryContent(before);
        cluster.passed();
    }

    @Test
    void shouldLoseNothingWithTheNameOfTheFormat() throws IOException {
        cluster.kill(1);
        Path format = NodeFiles.last(data, "format-*");
        FileDamage.REMOVED.apply(format);

        assertThat(repair("format-2")).contains("Nothing is lost");

        assertThat(format).exists();
        assertThat(send(client, "orders")).isEqualTo(1);
        cluster.passed();
    }

    @Test
    void shouldAskForABackupIfNothingCanBeSaved() throws IOException {
        run(1, "node", "repair", data.toString(), "--yes"); // the node runs
        cluster.kill(1);
        assertThat(run(0, "node", "repair", data.toString(), "--yes")).contains("are intact");
        Path manifest = NodeFiles.last(data.resolve("state"), "MANIFEST-*");
        FileDamage.REMOVED.apply(manifest);

        assertThat(repair("MANIFEST")).contains("restore a backup");

        assertThat(NodeFiles.last(data, "set-aside-*").resolve("partitions")).isNotEmptyDirectory();
        cluster.passed();
    }

    /** Checks that the node starts only after the confirmed command. Returns its output. */
    private String repair(String namedFile) {
        String plan = run(0, "node", "repair", data.toString());
        assertThat(plan).contains("damaged: ", "Nothing was changed");
        assertThatThrownBy(() -> cluster.start(1)).hasMessageContainingAll(namedFile, "holdfast node repair " + data);
        String done = run(0, "node", "repair", data.toString(), "--yes");
        cluster.start(1);
        return done;
    }

    private static long send(HoldfastClient client, String topic) {
        try (Producer producer = client.newProducer()) {
            return producer.send(ProducerRecord.of(topic, new byte[1], new byte[1]))
                    .join()
                    .offset();
        }
    }
}
