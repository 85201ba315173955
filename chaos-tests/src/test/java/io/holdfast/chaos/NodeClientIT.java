package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the tests, examples and guide of the Node.js package on a secured node. */
class NodeClientIT extends PackageTests {
    @Test
    void shouldPassTheTestsOfNode() throws Exception {
        assumeNode();
        exportVariables();
        shell.run("export HOLDFAST_BIN=" + folder.resolve("holdfast"));

        assertThat(shell.run("node --test --test-concurrency=3 --test-reporter=tap " + quoted("client/node/test")
                        + "/*.test.mjs"))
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

        assertThat(runExample("orders.mjs")).hasSize(10).allMatch(line -> line.matches(ORDER));
        assertThat(runExample("three_readers.mjs"))
                .hasSize(15)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.matches("(log|queue|subscriber): [1-5]"));
        for (String page : List.of("docs/guide/node.md", "docs/guide/node-advanced.md")) {
            Files.write(folder.resolve("guide.mjs"), find("(?s)```js\n(.*?)```", page));
            assertThat(shell.run("node guide.mjs").lines()).containsSubsequence(find("// prints (.*)", page));
        }
    }

    private List<String> runExample(String name) throws Exception {
        Files.copy(ROOT.resolve("examples/node").resolve(name), folder.resolve(name));
        return shell.run("node " + name).lines().toList();
    }

    private static void assumeNode() {
        assumeTrue(Files.exists(ROOT.resolve("client/node/dist")), "needs npm ci --prefix client/node");
    }
}
