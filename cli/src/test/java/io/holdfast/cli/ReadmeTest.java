package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.EmbeddedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of the README on one node. */
class ReadmeTest {
    @Test
    void shouldRunTheExample(@TempDir Path folder) throws Exception {
        String readme = Files.readString(Path.of("..", "README.md"));
        List<String> lines = readme.substring(readme.indexOf("\n## Example"))
                .lines()
                .filter(line -> line.startsWith("    "))
                .toList();
        List<BackgroundCommand> readers = new ArrayList<>();
        try (EmbeddedNode node = EmbeddedNode.start()) {
            for (String line : lines) {
                ShellLine command = ShellLine.of(line).with("--address", node.address());
                if (line.endsWith("&")) {
                    readers.add(BackgroundCommand.start(command, folder));
                } else {
                    command.run();
                }
            }

            assertThat(readers).as("a log, a queue group and a subscriber").hasSize(3);
            for (BackgroundCommand reader : readers) {
                assertThat(reader.output().lines()).containsExactlyInAnyOrder("1", "2", "3", "4", "5");
            }
        } finally {
            readers.forEach(BackgroundCommand::close);
        }
    }
}
