package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class JvmOptionsTest {
    private static final Path LAUNCHER = Path.of("..", "holdfast");
    private static final Pattern TUNING = Pattern.compile("-XX:[^\\s\";]+");
    /** The launcher starts short commands with these, and never a server. */
    private static final List<String> OF_SHORT_COMMANDS = List.of("-XX:+UseSerialGC");

    /** The launcher asks Java for the memory of the machine with these. */
    private static final List<String> OF_SIZING =
            List.of("-XX:MinRAMPercentage=25", "-XX:MaxRAMPercentage=25", "-XX:+PrintFlagsFinal");

    @Test
    void shouldStartANodeAsTheLauncherDoes() throws IOException {
        String launcher = Files.readString(LAUNCHER);

        assertThat(JvmOptions.forNode(JvmOptions.QUICK_COMPILER_ONLY))
                .isNotEmpty()
                .allSatisfy(option -> assertThat(launcher).contains(option));
    }

    @Test
    void shouldKnowAllThatTheLauncherTunes() throws IOException {
        List<String> tuned = TUNING.matcher(Files.readString(LAUNCHER))
                .results()
                .map(MatchResult::group)
                .filter(option -> !option.contains("$") && !option.equals("-XX:+UseTransparentHugePages"))
                .filter(option -> !OF_SHORT_COMMANDS.contains(option) && !OF_SIZING.contains(option))
                .toList();

        assertThat(tuned).isNotEmpty();
        assertThat(JvmOptions.forNode(JvmOptions.QUICK_COMPILER_ONLY)).containsAll(tuned);
    }

    /** A JVM that uses the launcher's archive cannot write another one: it does not even start. */
    @Test
    void shouldUseOneArchiveOfClasses() {
        System.setProperty("holdfast.class-archive", "classes.jsa");
        try {
            assertThat(JvmOptions.forNode(List.of("-Xmx1g"))).contains("-XX:SharedArchiveFile=classes.jsa", "-Xmx1g");
            assertThat(JvmOptions.forNode(List.of("-XX:ArchiveClassesAtExit=other.jsa")))
                    .doesNotContain("-XX:SharedArchiveFile=classes.jsa")
                    .contains("-XX:ArchiveClassesAtExit=other.jsa");
        } finally {
            System.clearProperty("holdfast.class-archive");
        }
    }
}
