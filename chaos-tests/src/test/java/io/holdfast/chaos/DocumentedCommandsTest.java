package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The commands in the documentation exist, with their options and values. */
class DocumentedCommandsTest {
    private static final Pattern NAMED = Pattern.compile("`(?:\\./)?holdfast\\s([a-z-]+)(?:\\s([a-z][a-z-]*))?");

    private static final Path ROOT = Path.of("..");
    private static final Pattern MAVEN = Pattern.compile("\\./mvnw [^`#\n]+");
    private static final Pattern OPTION = Pattern.compile(" (-pl |-P|-Dtest=|-Dit\\.test=)(?!none)([\\w/-]+)");
    private static final Pattern PROFILE = Pattern.compile("<profile>\\s*<id>([\\w-]+)</id>");
    private static final Pattern SCRIPT = Pattern.compile("\\b(?:bench|chaos-tests|deploy)/[\\w/-]+\\.sh");

    private final Map<String, CommandLine> commands = new HashMap<>();

    @Test
    void shouldKnowEveryDocumentedCommand() throws IOException {
        List<DocumentedCommand> examples = Manual.CURRENT.commands();

        assertThat(examples).hasSizeGreaterThan(50);
        assertThat(examples.stream().flatMap(example -> example.problem().stream()))
                .isEmpty();
    }

    /** Sentences name commands without their arguments. */
    @Test
    void shouldKnowEveryCommandThatASentenceNames() throws IOException {
        List<String> unknown = new ArrayList<>();
        for (Path page : Manual.CURRENT.pages()) {
            NAMED.matcher(Files.readString(page))
                    .results()
                    .filter(name -> !exists(name.group(1), name.group(2)))
                    .forEach(name -> unknown.add(page + ": " + name.group()));
        }
        assertThat(unknown).isEmpty();
    }

    /** A build cannot run other builds, and Maven only warns of an unknown profile. */
    @Test
    void shouldKnowTheModulesProfilesAndTestsOfMavenCommands() throws IOException {
        Set<String> known = new HashSet<>();
        for (Path file : sources()) {
            String name = file.getFileName().toString();
            if (name.equals("pom.xml")) {
                known.add("-pl " + ROOT.relativize(file.getParent()));
                PROFILE.matcher(Files.readString(file)).results().forEach(id -> known.add("-P" + id.group(1)));
            } else if (name.endsWith("Test.java") || name.endsWith("IT.java")) {
                known.add((name.endsWith("IT.java") ? "-Dit.test=" : "-Dtest=") + name.replace(".java", ""));
            }
        }
        List<String> named = mentions(MAVEN).stream()
                .flatMap(command -> OPTION.matcher(command).results())
                .map(option -> option.group().strip())
                .toList();
        assertThat(named).hasSizeGreaterThan(20).isSubsetOf(known);
    }

    @Test
    void shouldFindTheScriptsWithoutSyntaxErrors() throws Exception {
        Set<String> scripts = new HashSet<>(mentions(SCRIPT));
        assertThat(scripts).hasSizeGreaterThan(10);
        for (String name : scripts) {
            Path script = ROOT.resolve(name);
            assertThat(script).isExecutable();
            assertThat(new ProcessBuilder("sh", "-n", script.toString()).start().waitFor())
                    .as(name)
                    .isZero();
        }
    }

    private static List<String> mentions(Pattern pattern) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : Manual.CURRENT.pages()) {
            pattern.matcher(Files.readString(page)).results().forEach(one -> found.add(one.group()));
        }
        return found;
    }

    /** The files of the project. Other modules may be writing their {@code target} folders, so it does not enter them. */
    static List<Path> sources() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return folder.endsWith("target") || folder.endsWith(".git")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(file);
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    /** @param second null if nothing follows the first word */
    private boolean exists(String first, String second) {
        CommandLine command = commands.computeIfAbsent(
                first,
                name -> Main.commandLine(new String[] {name}).getSubcommands().get(name));
        return command != null
                && (second == null
                        || command.getSubcommands().isEmpty()
                        || command.getSubcommands().containsKey(second));
    }
}
