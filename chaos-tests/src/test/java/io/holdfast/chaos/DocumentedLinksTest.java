package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** The links of the documentation lead to files and headings that exist, and readers can reach each page. */
class DocumentedLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

    @Test
    void shouldLeadSomewhere() throws IOException {
        SoftAssertions all = new SoftAssertions();
        int links = 0;
        for (Path page : pages()) {
            for (String link : links(page)) {
                links++;
                String[] parts = link.split("#", 2);
                Path target = target(page, link);
                all.assertThat(target).as("%s: %s", ROOT.relativize(page), link).exists();
                if (parts.length == 2 && Files.isRegularFile(target)) {
                    all.assertThat(headings(target))
                            .as("%s: %s", ROOT.relativize(page), link)
                            .contains(parts[1]);
                }
            }
        }
        all.assertAll();
        assertThat(links).isGreaterThan(150);
    }

    @Test
    void shouldReachEveryPageFromTheReadme() throws IOException {
        Set<Path> reached = new HashSet<>();
        List<Path> next = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        while (!next.isEmpty()) {
            Path page = next.remove(next.size() - 1);
            if (Files.isDirectory(page)) {
                page = page.resolve("README.md");
            }
            if (page.toString().endsWith(".md") && Files.exists(page) && reached.add(page)) {
                for (String link : links(page)) {
                    next.add(target(page, link));
                }
            }
        }

        assertThat(reached).containsAll(pages());
    }

    /** The archive keeps the paths of the repository, so a link works there if its target is in the list. */
    @Test
    void shouldLinkOnlyToFilesOfTheReleaseArchive() throws IOException {
        assertThat(ROOT.resolve("deploy/platforms.xml"))
                .content()
                .contains("includesfile=\"${basedir}/documentation.txt\"");
        PathMatcher packed = ROOT.getFileSystem()
                .getPathMatcher("glob:{"
                        + String.join(",", Files.readAllLines(ROOT.resolve("deploy/documentation.txt"))) + "}");
        SoftAssertions all = new SoftAssertions();
        for (Path page : pages()) {
            all.assertThat(packed.matches(ROOT.relativize(page)))
                    .as("the archive has %s", page)
                    .isTrue();
            for (String link : links(page)) {
                Path target = target(page, link);
                Path file = Files.isDirectory(target) ? target.resolve("any") : target;
                all.assertThat(packed.matches(ROOT.relativize(file)))
                        .as("the archive has the target of %s: %s", ROOT.relativize(page), link)
                        .isTrue();
            }
        }
        all.assertAll();
    }

    static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        for (String folder : List.of("docs", "examples", "proto")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".md"))
                        .filter(file -> !file.toString().matches(".*/(node_modules|target)/.*"))
                        .forEach(pages::add);
            }
        }
        return pages;
    }

    /** Links to this repository. */
    private static List<String> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page))
                .results()
                .map(link -> link.group(1))
                .filter(link -> !link.contains("://"))
                .toList();
    }

    private static Path target(Path page, String link) {
        String file = link.split("#", 2)[0];
        return file.isEmpty() ? page : page.resolveSibling(file).normalize();
    }

    /** The names by which GitHub links to headings. */
    private static List<String> headings(Path page) throws IOException {
        return Files.readString(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }
}
