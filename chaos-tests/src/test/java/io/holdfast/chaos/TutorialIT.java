package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Types the commands of the tutorial into a shell. A command must print the words that follow {@code # prints:} in its line. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TutorialIT {
    private static final Pattern LEASE = Pattern.compile("\"lease\":\"([^\"]+)\"");
    private static final Pattern PRINTS = Pattern.compile("# prints: (.+)");

    @TempDir
    Path folder;

    @Test
    void shouldWorkOffAQueueAndSurviveAKilledNode() throws Exception {
        int port = FreePort.findForNodes(3);
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            shell.run("export HOLDFAST_ADDRESS=127.0.0.1:" + port);
            try {
                String lease = "";
                for (String line : commands(false)) {
                    String printed = shell.run(line.replace("holdfast up", "holdfast up --port " + port)
                            .replace("LEASE", lease));
                    Matcher expected = PRINTS.matcher(line);
                    if (expected.find()) {
                        assertThat(printed)
                                .as(line)
                                .containsPattern("(?<!\\w)" + Pattern.quote(expected.group(1)) + "(?!\\w)");
                    }
                    Matcher leased = LEASE.matcher(printed);
                    lease = leased.find() ? leased.group(1) : lease;
                }
            } finally {
                shell.start("holdfast down").process().waitFor();
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldPassTheFaultInjectionTest() throws Exception {
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            for (String line : commands(true)) {
                shell.run(line);
            }
        }

        assertThat(folder.resolve("chaos-runs")).isDirectoryRecursivelyContaining("glob:**/report.html");
    }

    private static List<String> commands(boolean ofChaos) throws IOException {
        List<String> commands = Files.readAllLines(Path.of("..", "docs", "guide", "tutorial.md")).stream()
                .filter(line -> line.startsWith("    ") && line.contains("holdfast chaos") == ofChaos)
                .toList();
        assertThat(commands).isNotEmpty();
        return commands;
    }
}
