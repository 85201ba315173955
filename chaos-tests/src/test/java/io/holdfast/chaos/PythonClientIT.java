package io.holdfast.chaos;

import static io.holdfast.chaos.PackageTests.find;
import static io.holdfast.chaos.PackageTests.freshClone;
import static io.holdfast.chaos.PackageTests.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Permission;
import io.holdfast.testing.HoldfastExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs the wheel of the Python package. Runs its tests and examples on a secured node, and its guide on a plain one. */
class PythonClientIT extends HealthyCluster {
    private static final String PASSWORD = "correct:horse:battery";

    @RegisterExtension
    static final HoldfastExtension PLAIN = new HoldfastExtension();

    @TempDir
    static Path installed;

    private static String python;

    @TempDir
    Path folder;

    private DocumentedShell shell;

    @BeforeAll
    static void start() throws Exception {
        python = Installed.python();
        shareSecured(1, List.of());
        client.topics().create("invoices", 1, 1);
        client.topics().create("salaries", 1, 1);
        client.security().createUser("billing", PASSWORD, List.of());
        client.security()
                .grant(List.of(new Permission(
                        "billing", Permission.Action.DESCRIBE, Permission.ResourceType.TOPIC, "invoices")));
        try (DocumentedShell installer = new DocumentedShell(installed)) {
            installer.run("PATH=" + Path.of(python).getParent() + ":$PATH " + quoted("client/python/pack.sh") + " .");
            installer.run(python + " -m pip install --no-index --no-deps --target site *.whl");
        }
    }

    @BeforeEach
    void prepareShell() throws Exception {
        shell = new DocumentedShell(folder);
        shell.run("export PYTHONPATH=" + installed.resolve("site"));
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"$WHEELS/*.whl", "./clone/client/python", "git+file://$PWD/clone#subdirectory=client/python"})
    void shouldRunAnExampleInANewEnvironment(String source) throws Exception {
        freshClone(shell, folder, "client/python");
        shell.run("export WHEELS=" + installed);
        shell.run("export HOLDFAST_ADDRESS=" + PLAIN.address());
        shell.run(python + " -m venv --without-pip venv");

        shell.run("unset PYTHONPATH; %s -m pip --python venv install --no-compile --constraint %s %s"
                .formatted(python, quoted(".ci/requirements.txt"), source));

        assertThat(shell.run("venv/bin/python -I " + quoted("examples/python/orders.py"))
                        .lines())
                .filteredOn(line -> line.matches(PackageTests.ORDER))
                .hasSize(10);
    }

    @Test
    void shouldPassItsTests() throws Exception {
        shell.run("export HOLDFAST_ADDRESS=" + cluster.address(1));
        shell.run("export HOLDFAST_CERTIFICATES=" + cluster.certificates().resolve("admin"));
        shell.run("export BILLING_PASSWORD=" + PASSWORD);
        shell.run("export BILLING_KEY="
                + client.security().createApiKey("billing", "for a test", null).secret());

        assertThat(shell.run(python + " -m unittest discover -v -s " + quoted("client/python/tests")))
                .containsPattern("Ran [1-9]\\d+ tests")
                .doesNotContain("Exception in thread");
    }

    /** These tests use the fixtures of the package, which start a node of their own. */
    @ParameterizedTest
    @ValueSource(strings = {"web", "libraries"})
    void shouldWorkWithOtherPackages(String tests) throws Exception {
        assertThat(shell.run(python + " -B -m pytest -p no:cacheprovider " + quoted("client/python/tests/" + tests)))
                .containsPattern("= \\d+ passed");
    }

    @Test
    void shouldRunTheExamplesInAContextOfTheCommandLine() throws Exception {
        shell.run("holdfast context add test --address %s --certificates %s"
                .formatted(cluster.address(1), cluster.certificates().resolve("admin")));

        assertThat(shell.run(python + " " + quoted("examples/python/orders_asyncio.py"))
                        .lines())
                .filteredOn(line -> line.matches("order \\d"))
                .hasSize(10)
                .doesNotHaveDuplicates();
        assertThat(shell.run(python + " " + quoted("examples/python/orders.py")).lines())
                .filteredOn(line -> line.matches("customer-\\d order \\d"))
                .hasSize(10);
        assertThat(shell.run(python + " " + quoted("examples/python/three_readers.py"))
                        .lines())
                .filteredOn(line -> line.matches("(log|queue|subscriber): b'[1-5]'"))
                .hasSize(15)
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldRunTheGuideBesideGeneratedStubs() throws Exception {
        shell.run("export PYTHON=" + python);
        shell.run(quoted("examples/python/make-stubs.sh") + " app");
        shell.run("export HOLDFAST_ADDRESS=" + PLAIN.address());

        assertRuns("docs/guide/python.md", "import holdfast.v1.record_pb2\n");
    }

    @Test
    void shouldRunTheAdvancedGuide() throws Exception {
        Files.createDirectory(folder.resolve("app"));
        shell.run("export HOLDFAST_ADDRESS=" + PLAIN.address());

        assertRuns("docs/guide/python-advanced.md", "");
    }

    private void assertRuns(String page, String head) throws Exception {
        String program = String.join("\n", find("(?s)```python\n(.*?)```", page));
        Files.writeString(folder.resolve("app/guide.py"), head + program);

        assertThat(shell.run(python + " app/guide.py").lines()).containsSubsequence(find("# prints (.*)", page));
    }

    @Test
    void shouldHaveTypesAndTheVersionOfTheProject() throws IOException {
        String version = find("<version>([\\d.]+)", "pom.xml").get(0);

        assertThat(installed.resolve("holdfast_client-" + version + "-py3-none-any.whl"))
                .as("the version in pyproject.toml")
                .exists();
        assertThat(installed.resolve("site/holdfast_client/py.typed")).exists();
    }
}
