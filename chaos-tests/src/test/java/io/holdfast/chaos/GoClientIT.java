package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the tests, examples and guide of the Go module on a secured node. */
class GoClientIT extends PackageTests {
    @Test
    void shouldPassTheTestsOfGo() throws Exception {
        exportVariables();

        assertThat(go("test -v -vet=off -count=1 -parallel=8 holdfast.invalid/client"))
                .contains("--- PASS");
    }

    @Test
    void shouldPassTheTestsOfTheOptionalPackages() throws Exception {
        shell.run("export HOLDFAST_BIN=" + folder.resolve("holdfast"));

        assertThat(go("test -v -vet=off -count=1 holdfast.invalid/client/holdfasttest"))
                .contains("--- PASS: TestWithANode");
    }

    @Test
    void shouldRunTheGuideAndThreeReadersFromThePackedModule() throws Exception {
        assumeGo();
        exportVariables();
        shell.run(quoted("client/go/pack.sh") + " .");
        shell.run("tar -xzf holdfast-go-*.tar.gz && mkdir -p src/holdfast.invalid src/guide");
        shell.run(
                "mv holdfast-go src/holdfast.invalid/client && cp -r " + quoted("examples/go/three_readers") + " src");
        Files.writeString(folder.resolve("src/guide/main.go"), guideAsProgram());

        shell.run(
                "GO111MODULE=off CGO_ENABLED=0 GOPATH=$PWD:/usr/share/gocode "
                        + "go build -ldflags=-w -o . guide three_readers holdfast.invalid/client/holdfastjson holdfast.invalid/client/holdfastproto");

        assertThat(shell.run("./three_readers").lines())
                .containsExactlyElementsOf(Stream.of("log", "queue", "subscriber")
                        .flatMap(reader -> IntStream.rangeClosed(1, 5).mapToObj(number -> reader + ": " + number))
                        .toList());
        assertThat(shell.run("./guide").lines()).containsExactlyElementsOf(findInGuide("// prints (.*)"));
    }

    /** The first block of code creates the client. The last one is a test, which is only compiled. */
    private static String guideAsProgram() throws IOException {
        List<String> blocks = findInGuide("(?s)```go\n(.*?)```");
        String parts = blocks.subList(1, blocks.size() - 1).stream()
                .map(block -> "part(func(ctx context.Context, stop func()) {\n" + block + "})\n")
                .collect(Collectors.joining());
        return """
                package main
                import ("context"; "fmt"; "testing"; "time")
                import (holdfast "holdfast.invalid/client"; pb "holdfast.invalid/client/holdfastv1")
                import "holdfast.invalid/client/holdfastavro"
                import "holdfast.invalid/client/holdfastotel"
                import "holdfast.invalid/client/holdfasttest"
                func check(err error) { if err != nil { panic(err) } }
                func part(run func(context.Context, func())) {
                    ctx, stop := context.WithCancel(context.Background())
                    defer stop()
                    run(ctx, stop)
                }
                func main() {
                %s%s}
                %s""".formatted(blocks.get(0), parts, blocks.get(blocks.size() - 1));
    }

    private static List<String> findInGuide(String pattern) throws IOException {
        return Stream.concat(
                        find(pattern, "docs/guide/go.md").stream(), find(pattern, "docs/guide/go-advanced.md").stream())
                .toList();
    }

    @Test
    void shouldRunTheExamplesOfGo() throws Exception {
        exportVariables();
        go("build -ldflags=-w -o '" + folder + "' ./examples/go/...");

        assertThat(shell.run("./orders").lines()).hasSize(10).allMatch(line -> line.matches(ORDER));
        assertThat(shell.run("./reader")).contains("order 0", "order 9");
        assertThat(shell.run("./topics")).isEqualTo("scratch has 2 partitions\n");
        DocumentedShell.Job worker = shell.start("exec ./worker");
        RunningCluster.await(
                "the last order",
                RunningCluster.PATIENCE,
                () -> worker.printed().contains("shipped order 9"));
        worker.process().destroy();
        assertThat(worker.process().waitFor()).as(worker.printed()).isZero();
    }

    private String go(String arguments) throws Exception {
        assumeGo();
        return shell.run("cd " + quoted("") + " && client/go/debian-go.sh " + arguments);
    }

    private static void assumeGo() {
        assumeTrue(
                Files.exists(ROOT.resolve("client/go/holdfastv1"))
                        && Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
                "needs the stubs and Debian's libraries: see docs/guide/go.md");
    }
}
