package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the tests, examples and guide of the Go module on a secured node. */
class GoClientIT extends PackageTests {
    @BeforeAll
    static void assumeGo() {
        Installed.assumeGo();
    }

    @Test
    void shouldPassTheTestsOfGo() throws Exception {
        exportVariables();

        assertThat(go("client/go", "test -v -vet=off -count=1 -parallel=8 .")).contains("--- PASS");
    }

    @Test
    void shouldPassTheTestsOfTheOptionalPackages() throws Exception {
        shell.run("export HOLDFAST_BIN=" + folder.resolve("holdfast"));

        assertThat(go("client/go", "test -v -vet=off -count=1 ./holdfasttest")).contains("--- PASS: TestWithANode");
    }

    @Test
    void shouldRunTheGuideAndThreeReadersFromThePackedModule() throws Exception {
        exportVariables();
        shell.run(quoted("client/go/pack.sh") + " .");
        shell.run("tar -xzf holdfast-go-*.tar.gz && mkdir -p app/guide");
        Files.writeString(folder.resolve("app/guide/main.go"), GoGuide.program(Manual.CURRENT));

        buildApplication("../holdfast-go", "three_readers");

        assertThat(shell.run("./three_readers").lines())
                .containsExactlyElementsOf(Stream.of("log", "queue", "subscriber")
                        .flatMap(reader -> IntStream.rangeClosed(1, 5).mapToObj(number -> reader + ": " + number))
                        .toList());
        assertThat(shell.run("./guide").lines())
                .containsExactlyElementsOf(Manual.CURRENT.find("// prints (.*)", GoGuide.PAGES));
    }

    @Test
    void shouldRunAnExampleWithTheModuleFromGit() throws Exception {
        exportVariables();
        Path clone = freshClone(shell, folder, "client/go");
        shell.run("export GIT_CONFIG_GLOBAL=" + folder.resolve("gitconfig"));
        shell.run("git config --global url.file://" + clone + ".insteadOf https://holdfast.invalid/holdfast");
        shell.run("export GOPRIVATE=holdfast.invalid");

        buildApplication("holdfast.invalid/holdfast.git/client/go@$(git -C ../clone rev-parse HEAD)", "topics");

        assertThat(shell.run("./topics")).isEqualTo("scratch has 2 partitions\n");
    }

    /** Adds an example to the folder app, makes that a module as the guide says, and builds its programs. */
    private void buildApplication(String replacement, String example) throws Exception {
        shell.run("""
                set -e
                mkdir -p app
                cp -R %s app
                cd app
                go mod init app
                go mod edit -require holdfast.invalid/client@v0.0.0 -replace holdfast.invalid/client=%s
                go mod tidy
                go build -ldflags=-w -o .. ./...
                """.formatted(quoted("examples/go/" + example), replacement));
    }

    @Test
    void shouldRunTheExamplesWithTheModuleFromItsFolder() throws Exception {
        exportVariables();
        go("examples/go", "build -ldflags=-w -o '" + folder + "' ./...");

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

    private String go(String module, String arguments) throws Exception {
        return shell.run("go -C " + quoted(module) + " " + arguments);
    }
}
