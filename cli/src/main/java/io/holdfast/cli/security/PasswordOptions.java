package io.holdfast.cli.security;

import io.holdfast.text.TextFile;
import java.io.Console;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Where a user's new password comes from. It is never an argument, because others can see the arguments of a process. */
final class PasswordOptions {
    @Option(names = "--password-prompt", description = "Ask for the new password.")
    boolean prompt;

    @Option(names = "--password-stdin", description = "Read the new password from standard input, for scripts.")
    boolean stdin;

    boolean isSet() {
        return prompt || stdin;
    }

    /** Null if neither option is set. */
    @Nullable
    String read(String user, CommandLine command) throws IOException {
        if (prompt && stdin) {
            throw new ParameterException(command, "choose --password-prompt or --password-stdin");
        }
        if (stdin) {
            List<String> lines =
                    TextFile.read(System.in, "the input", 1).lines().toList();
            if (lines.size() != 1 || lines.get(0).isEmpty()) {
                throw new ParameterException(command, "--password-stdin needs exactly one line with the password");
            }
            return lines.get(0);
        }
        return prompt ? askTwice(user, command) : null;
    }

    private static String askTwice(String user, CommandLine command) {
        Console console = System.console();
        if (console == null) {
            throw new ParameterException(command, "--password-prompt needs a terminal; scripts use --password-stdin");
        }
        char[] password = console.readPassword("password of %s: ", user);
        char[] again = console.readPassword("again: ");
        if (password == null || !Arrays.equals(password, again)) {
            throw new ParameterException(command, "the two passwords are different");
        }
        return new String(password);
    }
}
