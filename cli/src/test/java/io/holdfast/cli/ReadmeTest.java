package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.EmbeddedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the examples of the README, in their order, with one node. */
class ReadmeTest {
    private static final Pattern KCAT = Pattern.compile("^( +seq \\d+ \\| )kcat .*-t (\\S+) -P");
    private static final int RECORDS = 5;

    @Test
    void shouldRunTheExamples() throws Exception {
        String readme = Files.readString(Path.of("..", "README.md"));
        List<String> examples = readme.substring(readme.indexOf("\n## Examples"))
                .lines()
                .filter(line -> line.startsWith("    ") && (line.contains("./holdfast ") || line.contains("| kcat ")))
                .flatMap(ReadmeTest::withoutKcat)
                .toList();
        assertThat(examples).hasSizeGreaterThan(10);
        try (EmbeddedNode node = EmbeddedNode.start()) {
            String lease = "";
            for (String example : examples) {
                String printed = run(example.replace("LEASE", lease), node.address());
                lease = ShellLine.lease(printed).orElse(lease);
            }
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

    private static String run(String example, String address) {
        ShellLine command = ShellLine.of(example).with("--address", address);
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
