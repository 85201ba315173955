package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The commands in the documentation exist, with their options and values. */
class DocumentedCommandsTest {
    private static final Pattern COMMAND = Pattern.compile("^ {4}(?:.*?[ /])?holdfast ([a-z][^|#>]*)");
    private static final Pattern NAMED = Pattern.compile("`(?:\\./)?holdfast\\s([a-z-]+)(?:\\s([a-z][a-z-]*))?");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
    private static final Pattern OTHER_PROGRAM = Pattern.compile("\\b(helm|docker|kubectl|systemctl|apt)\\b");

    @Test
    void shouldKnowEveryDocumentedCommand() throws IOException {
        SoftAssertions all = new SoftAssertions();
        int commands = 0;
        for (Path page : pages()) {
            for (String line : Files.readAllLines(page)) {
                Matcher command = COMMAND.matcher(line);
                if (command.find()
                        && !line.contains("...")
                        && !OTHER_PROGRAM.matcher(line).find()) {
                    commands++;
                    check(page, words(command.group(1)), all);
                }
            }
        }
        all.assertAll();
        assertThat(commands).isGreaterThan(50);
    }

    /** Sentences name commands without their arguments. */
    @Test
    void shouldKnowEveryCommandThatASentenceNames() throws IOException {
        List<String> unknown = new ArrayList<>();
        for (Path page : pages()) {
            NAMED.matcher(Files.readString(page))
                    .results()
                    .filter(name -> !exists(name.group(1), name.group(2)))
                    .forEach(name -> unknown.add(page + ": " + name.group()));
        }
        assertThat(unknown).isEmpty();
    }

    /** @param second null if nothing follows the first word */
    private static boolean exists(String first, String second) {
        CommandLine command =
                Main.commandLine(new String[] {first}).getSubcommands().get(first);
        return command != null
                && (second == null
                        || command.getSubcommands().isEmpty()
                        || command.getSubcommands().containsKey(second));
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Path.of("..", "README.md")));
        try (Stream<Path> docs = Files.walk(Path.of("..", "docs"))) {
            docs.filter(page -> page.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        return pages;
    }

    private static void check(Path page, List<String> words, SoftAssertions all) {
        try {
            String[] arguments = words.toArray(String[]::new);
            Main.commandLine(arguments).parseArgs(arguments);
        } catch (ParameterException e) {
            all.fail(page + ": holdfast " + String.join(" ", words) + ": " + e.getMessage());
        }
    }

    private static List<String> words(String text) {
        return WORD.matcher(text)
                .results()
                .map(word ->
                        word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group(3))
                .toList();
    }
}
