package io.holdfast.chaos;

import io.holdfast.cli.Main;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ParameterException;

/** A call of {@code holdfast} that a page shows. */
record DocumentedCommand(Path page, List<String> arguments) {
    /** Why the command line refuses these arguments; empty if it accepts them. Runs nothing. */
    Optional<String> problem() {
        String[] words = arguments.toArray(String[]::new);
        try {
            Main.commandLine(words).parseArgs(words);
            return Optional.empty();
        } catch (ParameterException e) {
            return Optional.of(page + ": holdfast " + String.join(" ", arguments) + ": " + e.getMessage());
        }
    }
}
