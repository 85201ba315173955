package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.holdfast.chaos.Installed;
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
    public static Packages ofCheckout(Path folder) {
        return new Packages(Path.of(".."), folder);
    }

    public static void assumePrograms() {
        Installed.python();
        Installed.assumeNode();
        Installed.assumeGo();
    }

    public void buildGoDriver() throws IOException, InterruptedException {
        run(folder, "go", "build", "-C", file("go"), "-ldflags=-w", "-o", goDriver(), "./internal/driver");
    }

    /** The command of each language's driver. */
    public Map<String, List<String>> drivers() {
        return ImmutableMap.of(
                "python", List.of(Installed.python(), "-B", file("python/tests/driver.py")),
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
        Path output = folder.resolve("output");
        int code = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        assertThat(code).as(Files.readString(output)).isZero();
    }
}
