package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentsTest {
    @Test
    void shouldReadAFileOfArgumentsOnlyInPlaceOfTheCommand(@TempDir Path folder) throws IOException {
        String value = "@" + Files.writeString(folder.resolve("value"), "from-the-file");
        String command = "@" + Files.writeString(folder.resolve("command"), "topic list");

        assertThat(CommandRun.of("topic", "list", "-a", value).err()).contains("'" + value + "' is not HOST:PORT");
        assertThat(CommandRun.of(command, "-a", value).err()).contains("'" + value + "' is not HOST:PORT");
    }

    @Test
    void shouldSayWhichZoneItUsed() {
        assertThat(CommandRun.of("consume", "t", "--from", "2026-12-26 10:00", "--help")
                        .err())
                .contains("in the time zone " + ZoneId.systemDefault());
        assertThat(CommandRun.of("consume", "t", "--from", "2026-12-26 10:00Z", "--help")
                        .err())
                .isEmpty();
    }

    @Test
    void shouldTakeChoicesInAnySpelling() {
        Object choice = Main.commandLine("topic", "create")
                .parseArgs("topic", "create", "t", "--settled", "Work-Queue")
                .subcommand()
                .subcommand()
                .matchedOption("--settled")
                .getValue();

        assertThat(choice).hasToString("work_queue");
    }
}
