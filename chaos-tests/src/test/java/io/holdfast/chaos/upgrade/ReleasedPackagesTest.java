package io.holdfast.chaos.upgrade;

import static io.holdfast.chaos.upgrade.ReleasedInterfacesTest.assertKept;
import static io.holdfast.chaos.upgrade.ReleasedInterfacesTest.released;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packages for Python, Node.js and Go keep their released names, parameters, defaults and types. deploy/record-release.sh writes the
 * lists; additions need no change of them.
 */
class ReleasedPackagesTest {
    @TempDir
    Path folder;

    @Test
    void shouldKeepTheApiOfPython() throws Exception {
        assumeTrue(
                succeeds("/usr/bin/python3 -c 'import grpc, google.protobuf'"),
                "needs Python: apt-get install python3-grpcio python3-protobuf");

        assertKept(released("python.txt"), lines("/usr/bin/python3 -B python/list_api.py python"));
    }

    @Test
    void shouldKeepTheApiOfNode() throws Exception {
        assumeTrue(succeeds("command -v node && test -d node/dist"), "needs npm ci --prefix client/node");

        assertKept(released("node.txt"), lines("node node/list-api.mjs node"));
    }

    @Test
    void shouldKeepTheApiOfGo() throws Exception {
        assumeTrue(succeeds("command -v go"), "needs Go: apt-get install golang-go");

        assertKept(released("go.txt"), lines("go/debian-go.sh run holdfast.invalid/client/internal/listapi go"));
    }

    private Set<String> lines(String command) throws IOException, InterruptedException {
        assertThat(succeeds(command))
                .as(Files.readString(folder.resolve("output")))
                .isTrue();
        return Set.copyOf(Files.readAllLines(folder.resolve("output")));
    }

    private boolean succeeds(String command) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", command)
                        .directory(new File("../client"))
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("output").toFile())
                        .start()
                        .waitFor()
                == 0;
    }
}
