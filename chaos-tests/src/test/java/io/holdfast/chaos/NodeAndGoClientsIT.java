package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests, examples and guide of the Node.js package and the Go module on a secured node. */
class NodeAndGoClientsIT extends HealthyCluster {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String PASSWORD = "correct:horse:battery";
    private static final String ORDER = "customer-\\d order \\d";

    @TempDir
    Path folder;

    private DocumentedShell shell;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        client.security().createUser("billing", PASSWORD, List.of());
    }

    @BeforeEach
    void openShell() throws IOException {
        shell = new DocumentedShell(folder);
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @Test
    void shouldPassTheTestsOfNode() throws Exception {
        assumeNode();
        exportVariables();

        assertThat(shell.run("node --test --test-reporter=tap " + quoted("client/node/test") + "/*.test.mjs"))
                .containsPattern("# pass [1-9]\\d")
                .doesNotContain("DeprecationWarning");
    }

    @Test
    void shouldRunTheGuideAndExampleOfNodeFromThePackedFiles() throws Exception {
        assumeNode();
        // Other tests use the built files, so this one must not build them again.
        shell.run("npm pack --ignore-scripts --offline " + quoted("client/node"));
        shell.run("tar -xzf holdfast-client-"
                + find("<version>([\\d.]+)", "pom.xml").get(0) + ".tgz");
        shell.run("ln -s " + quoted("client/node/node_modules") + " package");
        shell.run("mkdir node_modules && mv package node_modules/holdfast-client");
        shell.run("holdfast context add test --address %s --certificates %s"
                .formatted(cluster.address(1), cluster.certificates().resolve("admin")));
        Files.copy(ROOT.resolve("examples/node/orders.mjs"), folder.resolve("orders.mjs"));
        Files.write(folder.resolve("guide.mjs"), find("(?s)```js\n(.*?)```", "docs/guide/node.md"));

        assertThat(shell.run("node orders.mjs").lines()).hasSize(10).allMatch(line -> line.matches(ORDER));
        assertThat(shell.run("node guide.mjs").lines())
                .containsSubsequence(find("// prints (.*)", "docs/guide/node.md"));
    }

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

    private static void assumeNode() {
        assumeTrue(Files.exists(ROOT.resolve("client/node/dist")), "needs npm ci --prefix client/node");
    }

    private String go(String arguments) throws Exception {
        assumeTrue(
                Files.exists(ROOT.resolve("client/go/holdfastv1"))
                        && Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
                "needs the stubs and Debian's libraries: see docs/guide/go.md");
        return shell.run("cd " + quoted("") + " && client/go/debian-go.sh " + arguments);
    }

    private void exportVariables() throws Exception {
        shell.run("export HOLDFAST_ADDRESS=" + cluster.address(1));
        shell.run("export HOLDFAST_CERTIFICATES=" + cluster.certificates().resolve("admin"));
        shell.run("export BILLING_PASSWORD=" + PASSWORD);
        shell.run("export BILLING_KEY="
                + client.security().createApiKey("billing", "for a test", null).secret());
    }

    private static List<String> find(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static String quoted(String file) {
        return "'" + ROOT.resolve(file) + "'";
    }
}
