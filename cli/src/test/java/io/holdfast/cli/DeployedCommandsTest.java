package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.net.httpserver.HttpServer;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of the image's health check and of the systemd unit. */
class DeployedCommandsTest {
    private static final String UNIT = "systemd/holdfast.service";

    private final String host = OneNode.newHost();

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeHealthyOnlyWhileTheNodeRuns(boolean hasTls) throws Exception {
        Path certificates = folder.resolve("certs");
        CommandRun.output("certificate", "create", "--out", certificates.toString(), host);
        try (Node node =
                OneNode.start(folder.resolve("data"), host, "security.certificates=" + (hasTls ? certificates : ""))) {
            while (!node.isReady()) {
                Thread.sleep(20);
            }
            assertThat(CommandRun.output(healthCheck())).isEqualTo("ready\n");
        }
        assertUnhealthy("it does not answer");
    }

    @Test
    void shouldSayWhyANodeIsNotReady() throws Exception {
        HttpServer node = HttpServer.create(new InetSocketAddress(host, 7402), 0);
        node.createContext("/health/ready", exchange -> {
            exchange.sendResponseHeaders(503, 0);
            exchange.getResponseBody().write("it has no majority".getBytes(UTF_8));
            exchange.close();
        });
        node.start();
        try {
            assertUnhealthy("it has no majority");
        } finally {
            node.stop(0);
        }
    }

    @Test
    void shouldUseTheDataDirectoryOfTheSettingsOrTheReleasedOne() throws Exception {
        assertThat(dataDirectoryOfService("node.data-dir: /mnt/ssd")).isEqualTo(Path.of("/mnt/ssd"));
        assertThat(dataDirectoryOfService("node.id: 1")).isEqualTo(Path.of("/var/lib/holdfast/data"));
    }

    @Test
    void shouldNotStartTheServiceWithoutItsEarlierData() throws Exception {
        Path former = folder.resolve("data");
        Path disk = folder.resolve("ssd");
        OneNode.start(former, host).close();

        CommandRun run = CommandRun.of(service("node.data-dir: " + disk));

        assertThat(run.code()).isEqualTo(Main.EXIT_CONFIG);
        assertThat(run.err()).contains("move the data, or set node.data-dir to " + former);
        assertThat(disk).doesNotExist();

        Files.move(former, disk);
        assertThatCode(() -> ServerCommand.checkNothingLeftIn(former, disk)).doesNotThrowAnyException();
        Files.createSymbolicLink(former, disk);
        assertThatCode(() -> ServerCommand.checkNothingLeftIn(former, disk)).doesNotThrowAnyException();
    }

    private void assertUnhealthy(String reason) throws IOException {
        CommandRun run = CommandRun.of(healthCheck());
        assertThat(run.code()).isEqualTo(1);
        assertThat(new String(run.out(), UTF_8)).contains(reason);
    }

    private String[] healthCheck() throws IOException {
        return (find("docker/Dockerfile", "CMD .*/opt/holdfast/holdfast ([a-z ]+)") + "--host " + host).split(" ");
    }

    private Path dataDirectoryOfService(String settings) throws IOException {
        String[] words = service(settings);
        ServerCommand server = (ServerCommand) Main.commandLine(words)
                .parseArgs(words)
                .subcommand()
                .commandSpec()
                .userObject();
        return Path.of(find(UNIT, "WorkingDirectory=(.*)"))
                .resolve(ConfigSource.load(server.file, Map.of(), server.settings)
                        .dataDirectory());
    }

    private String[] service(String settings) throws IOException {
        Files.writeString(folder.resolve("holdfast.yaml"), settings);
        return find(UNIT, "ExecStart=\\S+ (.*)")
                .replace("/etc/holdfast", folder.toString())
                .replace("/var/lib/holdfast", folder.toString())
                .split(" ");
    }

    private static String find(String file, String expression) throws IOException {
        Matcher found = Pattern.compile(expression).matcher(Files.readString(Path.of("..", "deploy", file)));
        assertThat(found.find()).as("%s in %s", expression, file).isTrue();
        return found.group(1);
    }
}
