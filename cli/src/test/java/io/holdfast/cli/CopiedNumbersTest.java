package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.node.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last numbers of producers in a forced promotion.  */
class CopiedNumbersTest {
    private final String host = OneNode.newHost();

    @Test
    void shouldKeepOnlyTheCopiedNumbersWhoseRecordsTheLogHas(@TempDir Path data) throws Exception {
        try (Node node = OneNode.start(data, host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredCopiedNumbers(client, "t").mirrorTheFirstOfTwoOffsets();
        }

        try (Node node = OneNode.start(data, host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredCopiedNumbers stored = new StoredCopiedNumbers(client, "t");
            MirrorStatus following = client.mirrors().describe("t").status();
            assertThatThrownBy(() -> client.mirrors().copyNumbers(following, 0, new byte[] {-1}))
                    .hasMessageContaining("not valid");
            CommandRun.output("mirror", "promote", "t", "--force", "-a", node.address());

            assertThatThrownBy(() -> client.mirrors().copyNumbers(following, 0, new byte[0]))
                    .hasMessageContaining("another role");
            stored.assertKeptOnlyTheFirstNumber();

            client.mirrors().demote(client.mirrors().describe("t").status());
            CommandRun.output("mirror", "promote", "t", "--force", "-a", node.address());

            assertThat(stored.open("early").lastNumber())
                    .as("it may have begun again elsewhere")
                    .isEqualTo(-1);
        }
    }
}
