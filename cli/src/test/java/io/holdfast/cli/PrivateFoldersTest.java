package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other users of the machine must not read records. */
class PrivateFoldersTest {
    @TempDir
    Path directory;

    private static String permissions(Path folder) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(folder));
    }

    @Test
    void shouldCreateFoldersThatOnlyTheirOwnerCanEnter() throws Exception {
        Path data = directory.resolve("new/data");
        Path backup = directory.resolve("backup");
        try (Node node = OneNode.start(data, OneNode.newHost())) {
            CommandRun.output("backup", "create", backup.toString(), "-a", node.address());
        }
        Path cluster = directory.resolve("cluster");
        LocalCluster.createOnFreePorts(cluster, 1, List.of());
        assertThat(List.of(permissions(data), permissions(backup), permissions(cluster)))
                .containsOnly("rwx------");
    }

    @Test
    void shouldKeepAllDataInAFolderOfAnyName() throws Exception {
        Path data = directory.resolve("a, b ${user.name};%20#");
        String host = OneNode.newHost();
        try (Node node = OneNode.start(data, host)) {
            CommandRun.output("topic", "create", "t", "-a", node.address());
        }

        try (Node node = OneNode.start(data, host)) {
            assertThat(CommandRun.output("topic", "list", "-a", node.address())).containsPattern("(?m)^t\\b");
        }
        assertThat(directory.toFile().listFiles()).containsExactly(data.toFile());
    }

    @Test
    void shouldKeepThePermissionsOfFoldersThatExist() throws IOException {
        Path cluster = Files.createDirectory(directory.resolve("cluster"));
        Files.setPosixFilePermissions(cluster, PosixFilePermissions.fromString("rwxr-x---"));
        LocalCluster.createOnFreePorts(cluster, 1, List.of());
        assertThat(permissions(cluster)).isEqualTo("rwxr-x---");
    }
}
