package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the tests and examples of the Go module on a secured node. */
class GoClientIT extends PackageTests {
    @Test
    void shouldPassTheTestsOfGo() throws Exception {
        exportVariables();

        assertThat(go("test -v -vet=off -count=1 -parallel=8 holdfast.invalid/client"))
                .contains("--- PASS");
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
        assumeTrue(
                Files.exists(ROOT.resolve("client/go/holdfastv1"))
                        && Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
                "needs the stubs and Debian's libraries: see docs/guide/go.md");
        return shell.run("cd " + quoted("") + " && client/go/debian-go.sh " + arguments);
    }
}
