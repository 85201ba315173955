package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A class name in a document or a log identifies one file of the server. */
class ClassNamesTest {
    private static final List<String> SERVER_MODULES = List.of("record", "storage", "consensus", "node", "protocols");

    /** This list may only shrink. */
    private static final List<String> USED_TWICE = List.of("Leadership.java", "Positions.java", "Sessions.java");

    @Test
    void shouldGiveEachTopLevelClassItsOwnName() throws IOException {
        Map<String, List<Path>> duplicates = sourcesByName();
        duplicates.remove("package-info.java");
        duplicates.values().removeIf(sources -> sources.size() == 1);

        assertThat(duplicates).containsOnlyKeys(USED_TWICE);
        assertThat(duplicates.values()).allMatch(sources -> sources.size() == 2);
    }

    private static Map<String, List<Path>> sourcesByName() throws IOException {
        Map<String, List<Path>> sources = new TreeMap<>();
        for (String module : SERVER_MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    sources.computeIfAbsent(file.getFileName().toString(), name -> new ArrayList<>())
                            .add(file);
                }
            }
        }
        return sources;
    }
}
