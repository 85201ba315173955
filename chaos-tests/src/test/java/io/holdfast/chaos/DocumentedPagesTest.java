package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual keeps the names of tests on one page. */
class DocumentedPagesTest {
    private static final Pattern TEST = Pattern.compile("\\b(?!PerfTest)[A-Z]\\w*[a-z0-9](?:Test|IT)\\b");
    private static final Pattern EXAMPLE = Pattern.compile("```.*?```|-D(?:it\\.)?test=\\S+", Pattern.DOTALL);
    private static final String GUARANTEES = "docs/guide/guarantees.md";
    /** They tell their readers which tests to run, extend or copy. */
    private static final List<String> ABOUT_TESTS = List.of("docs/HACKING.md", "examples/README.md");

    @Test
    void shouldCiteTestsOnlyInTheGuarantees() throws IOException {
        Map<Path, List<String>> cited = new TreeMap<>();
        for (Path page : DocumentedLinksTest.pages()) {
            if (!page.endsWith(GUARANTEES) && ABOUT_TESTS.stream().noneMatch(page::endsWith)) {
                cited.put(page, citedTests(page));
            }
        }
        cited.values().removeIf(List::isEmpty);

        assertThat(cited).isEmpty();
    }

    @Test
    void shouldCiteOnlyTestsThatExist() throws IOException {
        List<String> files = DocumentedCommandsTest.sources().stream()
                .map(file -> file.getFileName().toString())
                .toList();

        assertThat(citedTests(Path.of("..", GUARANTEES)))
                .isNotEmpty()
                .filteredOn(test -> !files.contains(test + ".java"))
                .isEmpty();
    }

    private static List<String> citedTests(Path page) throws IOException {
        String prose = EXAMPLE.matcher(Files.readString(page)).replaceAll("");
        return TEST.matcher(prose).results().map(MatchResult::group).toList();
    }
}
