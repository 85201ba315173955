package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ImmutableMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The packages for Python, Node.js and Go of one version, with their drivers.
 *
 * @param root has the folder {@code client} of that version
 * @param folder gets the driver of Go, and the output of commands
 */
public record Packages(Path root, Path folder) {
    private static final String PYTHON = "/usr/bin/python3";

    public static Packages ofCheckout(Path folder) {
        return new Packages(Path.of(".."), folder);
    }

    public static void assumePrograms(Path folder) throws IOException, InterruptedException {
        assumeTrue(
                succeeds(folder, "sh", "-c", PYTHON + " -c 'import grpc, google.protobuf'"),
                "needs python3-grpcio and python3-protobuf");
        assumeTrue(Files.exists(Path.of("../client/node/dist")), "needs npm ci --prefix client/node");
        assumeTrue(
                Files.exists(Path.of("../client/go/holdfastv1"))
                        && Files.exists(Path.of("/usr/share/gocode/src/google.golang.org/grpc")),
                "needs Go's stubs and libraries: see docs/guide/go.md");
    }

    public void buildGoDriver() throws IOException, InterruptedException {
        run(
                folder,
                file("go/debian-go.sh"),
                "build",
                "-ldflags=-w",
                "-o",
                goDriver(),
                "holdfast.invalid/client/internal/driver");
    }

    /** The command of each language's driver. */
    public Map<String, List<String>> drivers() {
        return ImmutableMap.of(
                "python", List.of(PYTHON, "-B", file("python/tests/driver.py")),
                "node", List.of("node", file("node/test/driver.mjs")),
                "go", List.of(goDriver()));
    }

    void start(AllClients clients) throws IOException {
        for (Map.Entry<String, List<String>> driver : drivers().entrySet()) {
            clients.start(driver.getKey(), driver.getValue());
        }
    }

    private String file(String name) {
        return root.resolve("client").resolve(name).toAbsolutePath().toString();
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
