package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.upgrade.ReleasedFiles;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guides and examples of the latest release work with this version's packages for Python, Node.js and Go. The guides for Python
 * and Node.js have no types, so only a run checks them. The examples that use only gRPC are left to buf.
 */
class ReleasedProgramsIT {
    private static final Path CLIENTS = Path.of("../client").toAbsolutePath().normalize();

    @RegisterExtension
    static final HoldfastExtension NODE = new HoldfastExtension();

    @TempDir
    static Path folder;

    private static Manual released;

    private DocumentedShell shell;

    @BeforeAll
    static void unpack() throws Exception {
        ReleasedFiles.unpack(folder, "docs/guide", "examples");
        released = new Manual(folder);
        Path modules = Files.createDirectory(folder.resolve("node_modules"));
        Files.createSymbolicLink(modules.resolve("holdfast-client"), CLIENTS.resolve("node"));
        Files.createSymbolicLink(modules.resolve("@types"), CLIENTS.resolve("node/node_modules/@types"));
    }

    @BeforeEach
    void openShell() throws Exception {
        shell = new DocumentedShell(folder);
        shell.run("export HOLDFAST_ADDRESS=" + NODE.address());
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    @Test
    void shouldRunTheGuideOfPython() throws Exception {
        String command = "PYTHONPATH='%s' %s -B guide.py".formatted(CLIENTS.resolve("python"), Installed.python());
        for (String page : List.of("docs/guide/python.md", "docs/guide/python-advanced.md")) {
            Files.write(folder.resolve("guide.py"), released.code("python", page));

            assertThat(shell.run(command).lines()).containsSubsequence(released.find("# prints (.*)", page));
        }
    }

    @Test
    void shouldCheckTheTypesOfTheExamplesInPython() throws Exception {
        assertThat(shell.run(("MYPYPATH='%s' %s -m mypy --check-untyped-defs --follow-imports=silent"
                                + " $(grep -l holdfast_client examples/python/*.py)")
                        .formatted(CLIENTS.resolve("python"), Installed.python())))
                .contains("no issues found");
    }

    @Test
    void shouldRunTheGuideOfNode() throws Exception {
        Installed.assumeNode();
        for (String page : List.of("docs/guide/node.md", "docs/guide/node-advanced.md")) {
            Files.write(folder.resolve("guide.mjs"), released.code("js", page));

            assertThat(shell.run("node guide.mjs").lines()).containsSubsequence(released.find("// prints (.*)", page));
        }
    }

    @Test
    void shouldCheckTheTypesOfTheExamplesInNode() throws Exception {
        Installed.assumeNode();

        shell.run("node_modules/holdfast-client/node_modules/.bin/tsc --checkJs --noEmit --skipLibCheck"
                + " --target esnext --module node20 --types node examples/node/*.mjs");
    }

    /** The programs take the libraries of this version's module, so they need no download of their own. */
    @Test
    void shouldCompileTheProgramsInGo() throws Exception {
        Installed.assumeGo();
        Path guide = Files.createDirectory(folder.resolve("examples/go/guide"));
        Files.writeString(guide.resolve("main.go"), GoGuide.program(released));

        shell.run("""
                cd examples/go && cp '%1$s/go.mod' '%1$s/go.sum' . &&
                go mod edit -module example -require holdfast.invalid/client@v0.0.0 -replace 'holdfast.invalid/client=%1$s' &&
                go build ./...""".formatted(CLIENTS.resolve("go")));
    }
}
