package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A command as the documentation shows it, possibly after {@code seq} or {@code echo} and a pipe.
 *
 * @param input what the pipe delivers
 * @param arguments the words after {@code holdfast}, up to a comment, a redirection or a pipe
 */
record ShellLine(String input, List<String> arguments) {
    private static final Pattern LINE = Pattern.compile(
            "^ *(?:seq (?:-f \\S+ )?(?<count>\\d+) \\| |echo \"(?<text>[^\"]*)\" \\| )?(?:\\./)?holdfast (?<arguments>(?:'[^']*'|[^#>|&])+)");

    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\S)+");
    private static final Pattern LEASE = Pattern.compile("\"lease\":\\s*\"([^\"]+)\"");

    /** The lease that {@code holdfast queue poll} has printed. */
    static Optional<String> lease(String printed) {
        return LEASE.matcher(printed).results().findFirst().map(found -> found.group(1));
    }

    static boolean isCommand(String line) {
        return LINE.matcher(line).find();
    }

    static ShellLine of(String line) {
        Matcher command = LINE.matcher(line);
        assertThat(command.find()).as(line).isTrue();
        String input = command.group("count") == null
                ? command.group("text") + "\n"
                : IntStream.rangeClosed(1, Integer.parseInt(command.group("count")))
                        .mapToObj(one -> one + "\n")
                        .collect(Collectors.joining());
        return new ShellLine(
                input,
                WORD.matcher(command.group("arguments"))
                        .results()
                        .map(word -> word.group().replace("'", ""))
                        .toList());
    }

    /** Whether it subscribes, and then runs until Ctrl-C. */
    boolean waitsForMessages() {
        return List.of("subscribe", "reply").contains(arguments.get(0)) && !arguments.contains("-n");
    }

    /** The same command with further arguments. */
    ShellLine with(String... more) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(more));
        return new ShellLine(input, all);
    }

    /** Returns what the command printed. Fails unless it exits with 0. */
    String run() {
        return run(0);
    }

    String run(int exitCode) {
        CommandRun run = CommandRun.withInput(input.getBytes(UTF_8), arguments.toArray(String[]::new));
        String printed = new String(run.out(), UTF_8);
        assertThat(run.code())
                .as("holdfast %s%n%s%s", String.join(" ", arguments), printed, run.err())
                .isEqualTo(exitCode);
        return printed;
    }
}
