package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.NumberedProducer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last numbers of producers in a forced promotion. A deleted topic of the same name stands for the source. */
class CopiedNumbersTest {
    private final String host = OneNode.newHost();

    @Test
    void shouldKeepOnlyTheCopiedNumbersWhoseRecordsTheLogHas(@TempDir Path data) throws Exception {
        try (Node node = OneNode.start(data, host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            mirrorTheFirstOfTwoOffsets(client);
        }

        try (Node node = OneNode.start(data, host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            MirrorStatus following = client.mirrors().describe("t").status();
            CommandRun.output("mirror", "promote", "t", "--force", "-a", node.address());

            assertThatThrownBy(() -> client.mirrors().copyNumbers(following, 0, new byte[0]))
                    .hasMessageContaining("another role");
            assertThat(open(client, "early").lastNumber()).isEqualTo(30);
            assertThat(open(client, "late").lastNumber()).isEqualTo(-1);

            client.mirrors().demote(client.mirrors().describe("t").status());
            CommandRun.output("mirror", "promote", "t", "--force", "-a", node.address());

            assertThat(open(client, "early").lastNumber())
                    .as("it may have begun again elsewhere")
                    .isEqualTo(-1);
        }
    }

    private static void mirrorTheFirstOfTwoOffsets(HoldfastClient client) {
        MirrorAdmin mirrors = client.mirrors();
        client.topics()
                .create(
                        "t",
                        TopicConfig.builder().partitions(1).deduplicate(true).build());
        open(client, "early").send(Map.of(30L, ProducerRecord.of("t", null, new byte[1])));
        open(client, "late").send(Map.of(7L, ProducerRecord.of("t", null, new byte[1])));
        MirroredTopic source = mirrors.describe("t");
        byte[] numbers = mirrors.numbers(source.status().topic()).get(0);
        client.topics().delete("t");

        mirrors.follow(source, 0, 1);
        MirroredTopic mirror = mirrors.describe("t");
        mirrors.copyBatches(mirror, 0, new MirrorAdmin.Part(0, List.of(), 1, 0));
        mirrors.copyNumbers(mirror.status(), 0, numbers);
        assertThatThrownBy(() -> mirrors.copyNumbers(mirror.status(), 0, new byte[] {-1}))
                .hasMessageContaining("not valid");
    }

    private static NumberedProducer open(HoldfastClient client, String name) {
        return client.newNumberedProducer(name, TopicPartition.of("t", 0));
    }
}
