package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Folders that commands get or make. */
class FoldersTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"dev", "up", "quickstart"})
    void shouldRefuseAFolderWithOtherFiles(String command) throws IOException {
        Files.writeString(directory.resolve("thesis.txt"), "my only copy");

        CommandRun run = CommandRun.of(command, "--dir", directory.toString());

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("thesis.txt").hasLineCount(1);
        assertThat(directory).isDirectoryContaining("glob:**thesis.txt");
    }

    @Test
    void shouldDeleteOnlyTheFilesOfTheCluster() throws IOException {
        LocalCluster.createOnFreePorts(directory, 2, List.of());
        Path backup = Files.createDirectory(directory.resolve("backup"));

        CommandRun run = CommandRun.of("down", "--delete", "--dir", directory.toString());

        assertThat(run.code()).isZero();
        assertThat(directory.toFile().listFiles()).containsExactly(backup.toFile());
    }

    @Test
    void shouldLeaveNothingWhenANodeCannotStart() throws IOException {
        List<Path> before = temporary();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = CommandRun.of("dev", "--set", "listen.api-port=" + taken.getLocalPort());
            assertThat(run.code()).isNotZero();
        }
        assertThat(CommandRun.of("dev", "--set", "no.such.setting=1").code()).isEqualTo(3);
        assertThat(temporary()).isEqualTo(before);
    }

    private static List<Path> temporary() throws IOException {
        Path neighbour = DevCommand.temporary();
        Files.delete(neighbour);
        try (Stream<Path> files = Files.list(neighbour.getParent())) {
            return files.filter(file -> file.getFileName().toString().startsWith("holdfast-dev-"))
                    .sorted()
                    .toList();
        }
    }
}
