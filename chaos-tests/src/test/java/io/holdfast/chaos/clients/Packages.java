package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The packages for Python, Node.js and Go of one version, with their drivers.
 *
 * @param root has the folder {@code client} of that version
 * @param folder gets the driver of Go, and the output of commands
 */
record Packages(Path root, Path folder) {
    private static final String PYTHON = "/usr/bin/python3";

    static Packages ofCheckout(Path folder) {
        return new Packages(Path.of(".."), folder);
    }

    static void assumePrograms(Path folder) throws IOException, InterruptedException {
        assumeTrue(
                succeeds(folder, "sh", "-c", PYTHON + " -c 'import grpc, google.protobuf'"),
                "needs python3-grpcio and python3-protobuf");
        assumeTrue(Files.exists(Path.of("../client/node/dist")), "needs npm ci --prefix client/node");
        assumeTrue(
                Files.exists(Path.of("../client/go/holdfastv1"))
                        && Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
                "needs Go's stubs and libraries: see docs/guide/go.md");
    }

    void buildGoDriver() throws IOException, InterruptedException {
        run(
                folder,
                file("go/debian-go.sh"),
                "build",
                "-ldflags=-w",
                "-o",
                goDriver(),
                "holdfast.invalid/client/internal/driver");
    }

    void start(AllClients clients) throws IOException {
        clients.start("python", List.of(PYTHON, "-B", file("python/tests/driver.py")));
        clients.start("node", List.of("node", file("node/test/driver.mjs")));
        clients.start("go", List.of(goDriver()));
    }

    private String file(String name) {
        return root.resolve("client").resolve(name).toString();
    }

    private String goDriver() {
        return folder.resolve("go-driver").toString();
    }

    static void run(Path folder, String... command) throws IOException, InterruptedException {
        assertThat(succeeds(folder, command))
                .as(Files.readString(folder.resolve("output")))
                .isTrue();
    }

    private static boolean succeeds(Path folder, String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("output").toFile())
                        .start()
                        .waitFor()
                == 0;
    }
}
