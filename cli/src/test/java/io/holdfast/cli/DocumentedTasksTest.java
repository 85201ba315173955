package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the guides in their order, on one node. A new command must either run here or be named in {@link #ELSEWHERE}. */
@Tag("ci")
class DocumentedTasksTest {
    /** Commands in sentences and tables. One or two words are only the name of a command. */
    private static final Pattern INLINE = Pattern.compile("`(holdfast [^` ]+ [^` ]+ [^`]+)`");

    /** Commands that need more than one node without certificates, and the tests that run them. */
    private static final Pattern ELSEWHERE = Pattern.compile(String.join(
            "|",
            "node (cordon|drain|uncordon|remove|replace)|--replicas|holdfast (up|down)\\b", // DocumentedClusterIT
            "certificate create|--certificates|context add", // DocumentedClusterIT
            "node repair", // needs a stopped node: SingleNodeRepairIT, DamagedMemberIT
            "--password-prompt", // needs a terminal
            "s3://", // BucketIT, TierBucketIT
            "holdfast doctor")); // DoctorIT; its result depends on the machine

    private final Instant beforeTheBackups = Instant.now();

    private final List<BackgroundCommand> subscribers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void endSubscribers() {
        subscribers.forEach(BackgroundCommand::close);
    }

    @Test
    void shouldRunTheCommandsOfTheGuide() throws Exception {
        assertThat(run("guide/guide.md", "topic create notes")).isGreaterThan(10);
    }

    @Test
    void shouldRunTheCommandsForSubjects() throws Exception {
        assertThat(run("guide/subjects.md", "topic list")).isGreaterThan(7);
    }

    @Test
    void shouldRunTheCommandsForSnapshots() throws Exception {
        assertThat(run("guide/snapshots.md", "topic list")).isGreaterThan(8);
    }

    @Test
    void shouldRunTheCommandsForOperators() throws Exception {
        List<String> pages = List.of(
                "operate/deploy.md",
                "operate/cluster.md",
                "operate/monitor.md",
                "operate/backup.md",
                "operate/upgrade.md",
                "operate/repair.md");
        assertThat(run(pages, "queue create orders billing", "schema config --compatibility full"))
                .isGreaterThan(25);
    }

    @Test
    void shouldRunTheCommandsForTheTier() throws Exception {
        assertThat(run("operate/tier.md", "tier set " + folder)).isGreaterThan(6);
    }

    @Test
    void shouldRunTheCommandsForUsersAndPermissions() throws Exception {
        assertThat(run(List.of("operate/security.md", "operate/permissions.md"), "topic create invoices"))
                .isGreaterThan(8);
    }

    @Test
    void shouldRunTheCommandsForExchanges() throws Exception {
        Files.writeString(folder.resolve("definitions.json"), "{\"queues\": [{\"name\": \"moved\"}]}");
        assertThat(run("protocols/amqp.md", "topic list")).isGreaterThan(10);
    }

    @Test
    void shouldRunTheBenchmarks() throws Exception {
        assertThat(run("performance.md", "topic list")).isGreaterThan(4);
    }

    @Test
    void shouldApplyTheFileWithTopicsAndGroups() throws Exception {
        String page = Files.readString(Path.of("..", "docs", "operate/cluster.md"));
        int from = page.indexOf("    topics:\n");
        Files.writeString(
                folder.resolve("cluster.yaml"),
                page.substring(from, page.indexOf("\n\n", from)).stripIndent());
        try (EmbeddedNode node = EmbeddedNode.start();
                HoldfastClient client = node.connect()) {
            run("holdfast apply -f cluster.yaml", node);
            assertThat(client.queueGroups().list("orders")).hasSize(1);
            assertThat(client.consumerGroups().list()).hasSize(1);
            assertThat(client.exchanges().bindings("/")).hasSize(1);
        }
    }

    private int run(String page, String preparation) throws Exception {
        return run(List.of(page), preparation);
    }

    /** @return the number of commands that have run */
    private int run(List<String> pages, String... preparations) throws Exception {
        List<String> commands = new ArrayList<>();
        for (String page : pages) {
            commands.addAll(commands(page));
        }
        try (EmbeddedNode node = EmbeddedNode.start()) {
            for (String command : List.of(
                    "holdfast topic create orders",
                    "seq 20 | holdfast produce orders",
                    "holdfast consume orders --group audit -n 1")) {
                run(command, node);
            }
            for (String preparation : preparations) {
                run("holdfast " + preparation, node);
            }
            for (String command : commands) {
                run(command, node);
            }
        }
        return commands.size();
    }

    private static List<String> commands(String page) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("..", "docs", page))) {
            if (line.startsWith("    ") && ShellLine.isCommand(line)) {
                commands.add(line);
            }
            INLINE.matcher(line).results().forEach(found -> commands.add(found.group(1)));
        }
        commands.removeIf(
                command -> ELSEWHERE.matcher(command.replaceFirst("#.*", "")).find());
        return commands;
    }

    private void run(String line, EmbeddedNode node) throws IOException {
        Path settings = folder.resolve("cluster.yaml");
        ShellLine command = ShellLine.of(line.replace("cluster.yaml", settings.toString())
                .replace("definitions.json", folder.resolve("definitions.json").toString())
                .replace("backup.key", folder.resolve("backup.key").toString())
                .replace("/backups", folder.toString())
                .replaceFirst("--backup \\d\\S+", line.contains("--backup 2") ? "--backup " + firstBackup() : "")
                .replaceFirst("--at \\S+", "--at " + beforeTheBackups)
                .replace("--partitions 32", "--partitions 2") // for speed
                .replace("queue purge", "queue purge --yes")
                .replace("--partitions 1000", "--partitions 4 --members 2")
                .replace(" --rate 1000", "")
                .replaceFirst("bench (produce|e2e|queue)", "$0 -s 1 --warm-up 0 --rate 100") // late records count too
                .replace("bench consume", "bench consume -s 10 --warm-up 0")
                .replace("latency.svg", folder.resolve("latency.svg").toString())
                .replace("TOPIC", "orders")
                .replace("PARTITION OFFSET", "0 1")
                .replace("LEASE", line.contains("LEASE") ? lease(node) : "")
                .replace(" --follow", ""));
        if (line.contains("backup list") || line.contains("backup verify") || line.contains("backup key")) {
            command.run();
        } else if (line.contains("backup restore")) {
            try (EmbeddedNode empty = EmbeddedNode.start()) {
                command.with("--address", empty.address()).run();
            }
        } else if (command.waitsForMessages()) {
            subscribers.add(BackgroundCommand.start(command.with("--address", node.address()), folder));
        } else if (line.contains("> cluster.yaml")) {
            Files.writeString(
                    settings, command.with("--address", node.address()).run());
        } else {
            command.with("--address", node.address()).run(line.contains("# no:") ? 1 : 0);
        }
    }

    private String firstBackup() {
        String table =
                CommandRun.output("backup", "list", folder.resolve("main").toString());
        return table.lines().toList().get(1).replaceFirst(" .*", "");
    }

    private static String lease(EmbeddedNode node) {
        String printed = ShellLine.of("holdfast queue poll orders billing")
                .with("--address", node.address())
                .run();
        return ShellLine.lease(printed).orElseThrow();
    }
}
