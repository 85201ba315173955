package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.EmbeddedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the README, in their order, with one node. */
class ReadmeTest {
    private static final Pattern KCAT = Pattern.compile("^( +seq \\d+ \\| )kcat .*-t (\\S+) -P");
    private static final int RECORDS = 5;

    @Test
    void shouldRunTheExamples(@TempDir Path folder) throws Exception {
        String readme = Files.readString(Path.of("..", "README.md"));
        List<String> examples = readme.substring(readme.indexOf("\n## Examples"))
                .lines()
                .filter(line -> line.startsWith("    ") && (line.contains("./holdfast ") || line.contains("| kcat ")))
                .flatMap(ReadmeTest::withoutKcat)
                .toList();
        assertThat(examples).hasSizeGreaterThan(10);
        List<BackgroundCommand> started = new ArrayList<>();
        try (EmbeddedNode node = EmbeddedNode.start()) {
            String lease = "";
            List<BackgroundCommand> readers = new ArrayList<>();
            for (String example : examples) {
                ShellLine command =
                        ShellLine.of(example.replace("LEASE", lease)).with("--address", node.address());
                if (example.endsWith("&") || command.waitsForMessages()) {
                    BackgroundCommand background = BackgroundCommand.start(command, folder);
                    started.add(background);
                    if (example.endsWith("&")) {
                        readers.add(background);
                    }
                } else {
                    String printed = run(example, command);
                    lease = ShellLine.lease(printed).orElse(lease);
                }
            }

            assertThat(readers).as("a log, a queue group and a subscriber").hasSize(3);
            for (BackgroundCommand reader : readers) {
                assertThat(reader.output().lines()).containsExactlyInAnyOrder("1", "2", "3", "4", "5");
            }
        } finally {
            started.forEach(BackgroundCommand::close);
        }
    }

    /** KcatIT runs kcat itself. */
    private static Stream<String> withoutKcat(String line) {
        Matcher kcat = KCAT.matcher(line);
        return kcat.find()
                ? Stream.of(
                        "    ./holdfast topic create " + kcat.group(2),
                        kcat.group(1) + "./holdfast produce " + kcat.group(2))
                : Stream.of(line);
    }

    private static String run(String example, ShellLine command) {
        if (command.arguments().get(0).equals("request")) {
            String printed = command.run();
            assertThat(printed.lines()).contains(example.replaceFirst(".*prints ", ""));
            return printed;
        }
        if (!command.arguments().get(0).equals("consume")) {
            return command.run();
        }
        // Without a number, it would wait for more.
        String printed =
                (command.arguments().contains("-n") ? command : command.with("-n", String.valueOf(RECORDS))).run();
        // The node of this test logs to the same place.
        assertThat(printed.lines().filter(line -> line.matches("\\d+")))
                .as(example)
                .hasSize(RECORDS);
        return printed;
    }
}
