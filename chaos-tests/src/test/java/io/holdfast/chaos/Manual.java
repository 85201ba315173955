package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The README and the folder {@code docs} of one version.
 *
 * @param root the top folder of that version
 */
record Manual(Path root) {
    static final Manual CURRENT = new Manual(Path.of(".."));

    private static final Pattern COMMAND = Pattern.compile("^ {4}(?:.*?[ /])?holdfast ([a-z](?:'[^']*'|[^|#>&])*)");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
    private static final Pattern OTHER_PROGRAM = Pattern.compile("\\b(helm|docker|kubectl|systemctl|apt)\\b");

    List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(root.resolve("README.md")));
        pages.addAll(files("docs", ".md"));
        return pages;
    }

    /** The files in a folder and below it whose names have this ending. */
    List<Path> files(String folder, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    /** The first group of each match in these pages, which are paths from the root. */
    List<String> find(String pattern, String... pages) throws IOException {
        List<String> found = new ArrayList<>();
        for (String page : pages) {
            Pattern.compile(pattern)
                    .matcher(Files.readString(root.resolve(page)))
                    .results()
                    .forEach(match -> found.add(match.group(1)));
        }
        return found;
    }

    /** The blocks of code in one language. */
    List<String> code(String language, String... pages) throws IOException {
        return find("(?s)```" + language + "\n(.*?)```", pages);
    }

    /** The complete calls of {@code holdfast} in the examples of all pages. */
    List<DocumentedCommand> commands() throws IOException {
        List<DocumentedCommand> commands = new ArrayList<>();
        for (Path page : pages()) {
            for (String line : Files.readAllLines(page)) {
                Matcher command = COMMAND.matcher(line);
                if (command.find()
                        && !line.contains("...")
                        && !OTHER_PROGRAM.matcher(line).find()) {
                    commands.add(new DocumentedCommand(root.relativize(page), words(command.group(1))));
                }
            }
        }
        return commands;
    }

    private static List<String> words(String text) {
        return WORD.matcher(text)
                .results()
                .map(word ->
                        word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group(3))
                .toList();
    }
}
