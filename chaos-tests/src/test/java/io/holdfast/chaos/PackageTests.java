package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A secured node, and a shell for the tests, examples and guide of a client package. */
abstract class PackageTests extends HealthyCluster {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String PASSWORD = "correct:horse:battery";
    static final String ORDER = "customer-\\d order \\d";

    @TempDir
    Path folder;

    DocumentedShell shell;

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

    void exportVariables() throws Exception {
        shell.run("export HOLDFAST_ADDRESS=" + cluster.address(1));
        shell.run("export HOLDFAST_CERTIFICATES=" + cluster.certificates().resolve("admin"));
        shell.run("export BILLING_PASSWORD=" + PASSWORD);
        shell.run("export BILLING_KEY="
                + client.security().createApiKey("billing", "for a test", null).secret());
    }

    static List<String> find(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    static String quoted(String file) {
        return "'" + ROOT.resolve(file) + "'";
    }
}
