package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the tests, examples and guide of the Node.js package on a secured node. */
class NodeClientIT extends PackageTests {
    @BeforeAll
    static void assumeNode() {
        Installed.assumeNode();
    }

    @Test
    void shouldPassTheTestsOfNode() throws Exception {
        exportVariables();
        shell.run("export HOLDFAST_BIN=" + folder.resolve("holdfast"));

        assertThat(shell.run("node --test --test-concurrency=3 --test-reporter=tap " + quoted("client/node/test")
                        + "/*.test.mjs"))
                .containsPattern("# pass [1-9]\\d")
                .doesNotContain("DeprecationWarning");
    }

    @Test
    void shouldRunTheGuideAndExampleOfNodeFromThePackedFiles() throws Exception {
        shell.run(quoted("client/node/pack.sh") + " .");
        List<String> optional = find("\"((?:avsc|@opentelemetry/api)\": \"[\\d.]+)", "client/node/package.json");
        install("./holdfast-client-%s.tgz %s"
                .formatted(
                        find("<version>([\\d.]+)", "pom.xml").getFirst(),
                        String.join(" ", optional).replace("\": \"", "@")));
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

    @Test
    void shouldRunAnExampleWithThePackageFromItsFolder() throws Exception {
        exportVariables();
        Path clone = freshClone(shell, folder, "client/node");

        install("--install-links " + clone.resolve("client/node"));

        assertThat(runExample("orders.mjs")).hasSize(10).allMatch(line -> line.matches(ORDER));
    }

    @Test
    void shouldRunAnExampleWithThePackageFromGit() throws Exception {
        exportVariables();
        Path clone = freshClone(shell, folder, "package.json client/node");

        install("git+file://" + clone);

        assertThat(runExample("orders.mjs")).hasSize(10).allMatch(line -> line.matches(ORDER));
    }

    private void install(String arguments) throws Exception {
        Files.writeString(folder.resolve("package.json"), "{}");

        assertThat(shell.run("npm install --prefer-offline --no-audit --no-fund " + arguments))
                .doesNotContainPattern("warn.*holdfast-client");
    }

    private List<String> runExample(String name) throws Exception {
        Files.copy(ROOT.resolve("examples/node").resolve(name), folder.resolve(name));
        return shell.run("node " + name).lines().toList();
    }
}
