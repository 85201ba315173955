package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and permissions in a data directory of version 0.4, before and after its feature level rises. */
class PermissionUpgradeTest {
    private static CommandRun run(Node node, String line) {
        return CommandRun.of((line + " -a " + node.address()).split(" "));
    }

    @Test
    void shouldKeepItsPermissionsAndGrantQueuesOnlyAtLevel6(@TempDir Path folder) throws Exception {
        Path data = FixturesTest.unzip(folder, 5, "ratis-stopped");
        try (Node node = OneNode.start(data, OneNode.newHost(), "partitions.engine=ratis")) {
            String grant = "permission grant alice delete --queue *";
            byte[] stored = run(node, "permission list").out();

            assertThat(run(node, grant).err()).contains("needs feature level 6");
            assertThat(run(node, "permission revoke alice delete --queue *").code())
                    .isZero();
            assertThat(run(node, "user delete admin").err()).contains("give another user the role administrator");

            assertThat(run(node, "cluster upgrade").code()).isZero();
            assertThat(run(node, "permission list").out()).isEqualTo(stored);
            assertThat(run(node, grant).code()).isZero();
            assertThat(run(node, "permission check alice delete orders").code()).isOne();
        }
    }
}
