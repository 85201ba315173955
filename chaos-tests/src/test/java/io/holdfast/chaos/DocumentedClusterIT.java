package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Types the documented commands that need several nodes or certificates into a shell. DocumentedTasksTest runs the others. */
class DocumentedClusterIT {
    private static final String CLUSTER = ".holdfast/cluster";
    private static final String PASSWORD = "correct-horse-battery";
    private static final Pattern PROCESS = Pattern.compile("process (\\d+),");

    private final int port = FreePort.findForNodes(4);

    @TempDir
    Path folder;

    private DocumentedShell shell;
    private String processes = "";
    private String apiKey = "";

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldSecureGrowAndShrinkACluster() throws Exception {
        shell = new DocumentedShell(folder);
        shell.run("export HOLDFAST_ADDRESS=127.0.0.1:" + port);
        shell.run("ln -s " + CLUSTER + "/certificates certs");
        try {
            run(commands("operate/security.md", "Secure a cluster"));
            run(commands("operate/security.md", "Users"));
            try (HoldfastClient client = HoldfastClient.connect(ClientSettings.builder("127.0.0.1:" + port)
                    .certificates(folder.resolve("certs/admin"))
                    .build())) {
                useCredentials(client);
                changeNodes(client);
            }
            shell.run("holdfast down && rm -r " + CLUSTER);
            run(commands("performance.md", "The cost of TLS"));
            assertThat(folder.resolve(CLUSTER)).doesNotExist();
        } finally {
            if (Files.exists(folder.resolve(CLUSTER))) {
                shell.run("holdfast down");
            }
        }
    }

    private void useCredentials(HoldfastClient client) throws Exception {
        client.security().updateUser("billing", user -> user.password(PASSWORD));
        apiKey = client.security().createApiKey("billing", "for a test", null).secret();
        run(commands("protocols/http.md", "Security"));
        run(commands("operate/security.md", "All administrators are lost"));
        assertThat(client.security().users()).anyMatch(user -> user.name().equals("anna"));
    }

    private void changeNodes(HoldfastClient client) throws Exception {
        client.topics().create("orders", 2, 1);
        run(commands("operate/cluster.md", "Change the number of replicas"));
        run(commands("operate/cluster.md", "Add a node"));
        run(commands("operate/cluster.md", "Drain a node"));
        List<String> removals = commands("operate/cluster.md", "Remove or replace a node");
        run(removals.stream().filter(line -> line.contains("node remove")).toList());
        // Node 2 returns as a new node, and replaces node 4.
        LocalNode removed = LocalCluster.find(folder.resolve(CLUSTER)).node(2);
        RunningCluster.await("node 2 to stop", RunningCluster.PATIENCE, () -> !removed.isRunning());
        run(removals.stream()
                .filter(line -> line.contains("node repair"))
                .map(line -> line.replace("DATA_DIR", CLUSTER + "/node-2/data"))
                .toList());
        shell.run("holdfast up");
        run(removals.stream()
                .filter(line -> line.contains("replace"))
                .map(line -> line.replace("2 7", "4 2"))
                .toList());
        assertThat(client.cluster().describe().nodes())
                .extracting(NodeDescription::id)
                .containsExactly(1, 2, 3);
        assertThat(client.topics().get("orders").config().replicas()).isEqualTo(3);
    }

    private void run(List<String> lines) throws IOException, InterruptedException {
        for (String line : lines) {
            String printed = shell.run(line.replace("holdfast up ", "holdfast up --port " + port + " ")
                    .replace("node-1.example:7400", "127.0.0.1:" + port)
                    .replace("node-1.example:7402", "127.0.0.1:" + (port + 2))
                    .replace("curl ", "curl -sS --fail-with-body ")
                    .replace("-u billing", "-u billing:" + PASSWORD)
                    .replace("API-KEY", apiKey)
                    .replace(" --password-prompt", "") // there is no terminal
                    .replace("101,102,103", processes + " -s 1 --warm-up 0 --rate 100"));
            if (line.contains("holdfast up")) {
                processes = PROCESS.matcher(printed)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.joining(","));
            }
        }
    }

    private static List<String> commands(String page, String heading) throws IOException {
        return DocumentedSection.of(page, heading).commands();
    }
}
