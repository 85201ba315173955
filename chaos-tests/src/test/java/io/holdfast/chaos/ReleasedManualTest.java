package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.upgrade.ReleasedFiles;
import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands, flags, settings, HTTP routes and Java programs in the manual of the latest release work with this version.
 * {@link ReleasedProgramsIT} has the programs in other languages.
 */
class ReleasedManualTest {
    private static final String ADVICE =
            "released, and removed or changed: keep it, or name it in backticks in changes.md";

    @TempDir
    static Path folder;

    private static Manual released;

    /** The texts in backticks in the section of changes.md that begins at the latest release. */
    private static List<String> announced;

    @BeforeAll
    static void unpack() throws Exception {
        ReleasedFiles.unpack(folder, "README.md", "pom.xml", "docs", "examples/java", "proto/src/main/protobuf");
        released = new Manual(folder);
        String version = released.find("<version>(\\d+\\.\\d+)\\.", "pom.xml").getFirst();
        String section = String.join(
                "",
                Manual.CURRENT.find(
                        "(?s)\n## From " + Pattern.quote(version) + " to (.*?)(?=\n## |$)", "docs/operate/changes.md"));
        announced = Pattern.compile("`([^`\n]+)`")
                .matcher(section)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void shouldKeepCommandsAndFlags() throws IOException {
        Set<Promise> before = Promise.ofCommands(released);
        Set<Promise> now = Promise.ofCommands(Manual.CURRENT);

        // The flags of a removed command need no mention of their own.
        assertKept(
                before.stream()
                        .filter(one -> !one.fact().endsWith(Promise.REQUIRED))
                        .filter(one -> one.name().equals(one.command()) || hasCommand(now, one))
                        .toList(),
                now);
        assertKept(
                now.stream()
                        .filter(one -> one.fact().endsWith(Promise.REQUIRED) && hasCommand(before, one))
                        .toList(),
                before);
    }

    private static boolean hasCommand(Set<Promise> promises, Promise part) {
        return promises.contains(new Promise(part.command(), "exists"));
    }

    /** The examples also have values, such as the choices of a flag. */
    @Test
    void shouldAcceptTheCommandsOfTheExamples() throws IOException {
        List<DocumentedCommand> commands = released.commands();

        assertThat(commands).hasSizeGreaterThan(50);
        assertThat(commands.stream()
                        .filter(command -> !isAnnounced(command))
                        .flatMap(command -> command.problem().stream()))
                .as(ADVICE)
                .isEmpty();
    }

    private static boolean isAnnounced(DocumentedCommand command) {
        return announced.stream()
                .filter(name -> name.startsWith("holdfast "))
                .map(name -> Stream.of(name.split(" ")).skip(1).toList())
                .anyMatch(command.arguments()::containsAll);
    }

    @Test
    void shouldKeepSettings() throws IOException {
        assertKept(List.copyOf(Promise.ofSettings(released)), Promise.ofSettings(Manual.CURRENT));
    }

    @Test
    void shouldKeepTheRoutesOfTheApi() throws IOException {
        assertKept(List.copyOf(Promise.ofRoutes(released)), Promise.ofRoutes(Manual.CURRENT));
    }

    private static void assertKept(List<Promise> expected, Set<Promise> found) {
        assertThat(expected).hasSizeGreaterThan(50);
        assertThat(expected.stream().filter(one -> !found.contains(one) && !announced.contains(one.name())))
                .as(ADVICE)
                .isEmpty();
    }

    /** The paths that sentences name and the streams of events call no method of gRPC. */
    @Test
    void shouldServeTheOtherPaths() throws Exception {
        Set<String> paths = new TreeSet<>(released.find(
                "(?:`|curl -N '[\\w:]+)(/(?:v1|health|metrics)[\\w/.]*)[`?']",
                "docs/protocols/http.md",
                "docs/operate/monitor.md"));
        assertThat(paths).hasSizeGreaterThan(5);

        List<String> missing = new ArrayList<>();
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect();
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            client.topics().create("orders", 1, 1);
            for (String path : paths) {
                if (!isServed(http, node.httpUrl() + path) && !announced.contains("GET " + path)) {
                    missing.add("GET " + path);
                }
            }
        }
        assertThat(missing).as(ADVICE).isEmpty();
    }

    /** Outside the API, the console's page answers for unknown paths. */
    private static boolean isServed(HttpClient http, String url) throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Accept", "text/event-stream")
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
        answer.body().close();
        return answer.statusCode() != 404
                && answer.statusCode() != 405
                && !answer.headers().firstValue("Content-Type").orElse("").startsWith("text/html");
    }

    /** The pages of the protocols have programs for the clients of other projects. */
    @Test
    void shouldCompileTheProgramsInJava(@TempDir Path classes) throws IOException {
        List<String> snippets = new ArrayList<>();
        for (String part : List.of("docs/guide", "docs/operate")) {
            for (Path page : released.files(part, ".md")) {
                snippets.addAll(released.code("java", page.toString()));
            }
        }
        List<Path> sources = new ArrayList<>(released.files("examples/java", ".java"));
        assertThat(snippets).hasSizeGreaterThan(10);
        assertThat(sources).isNotEmpty();
        sources.add(Snippets.write(snippets, classes));

        Snippets.compile(sources, classes);
    }
}
