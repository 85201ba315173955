package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class EngineCommandTest {
    @TempDir
    Path folder;

    @Test
    void shouldPlanWithoutChangingAnything() throws Exception {
        try (Node node = start()) {
            output(node, "topic", "create", "orders", "--partitions", "3");

            assertThat(output(node, "cluster", "engine", "shared", "--plan"))
                    .contains("partitions from Ratis to the shared engine", "accepts no writes", "no obstacles");
            JsonNode plan = json(node, "cluster", "engine", "shared", "--plan");
            assertThat(plan.get("before").asString()).isEqualTo("ratis");
            assertThat(plan.get("partitions").asInt()).isGreaterThanOrEqualTo(3);
            assertThat(plan.get("obstacles")).isEmpty();

            assertThat(output(node, "cluster", "engine", "ratis", "--plan")).startsWith("nothing would move");
            assertThat(output(node, "cluster", "engine", "ratis")).startsWith("engine ratis: all ");
            JsonNode status = json(node, "cluster", "engine");
            assertThat(status.get("engine").asString()).isEqualTo("ratis");
            assertThat(status.get("left").asInt()).isZero();
        }
    }

    @Test
    void shouldRefuseAMoveWithAnObstacleUnlessItIsForced() throws Exception {
        try (Node node = start("storage.disk-free-min=1000TiB")) {
            CommandRun plan = run(node, "cluster", "engine", "shared", "--plan");
            assertThat(plan.code()).isEqualTo(Main.EXIT_FAILED);
            assertThat(new String(plan.out(), UTF_8)).contains("obstacle: node 1 has 0 MiB of free disk space");

            CommandRun refused = run(node, "cluster", "engine", "shared");
            assertThat(refused.code()).isEqualTo(Main.EXIT_FAILED);
            assertThat(refused.err()).contains("free space", "The move has not started");
            assertThat(output(node, "cluster", "engine")).startsWith("engine ratis");

            assertThat(output(node, "cluster", "engine", "shared", "--force", "--no-wait"))
                    .startsWith("engine shared");
        }
    }

    @Test
    void shouldPlanWithTheJournalsOfAllLoops() throws Exception {
        try (Node node = start("partitions.loops=3")) {
            assertThat(output(node, "cluster", "engine", "shared", "--plan")).contains("each node needs 6 MiB");
        }
    }

    @Test
    void shouldAskForTheEngine() {
        CommandRun none = CommandRun.of("cluster", "engine", "--plan");
        assertThat(none.code()).isEqualTo(Main.EXIT_USAGE);
        assertThat(none.err()).contains("ratis or shared");

        CommandRun unknown = CommandRun.of("cluster", "engine", "raft");
        assertThat(unknown.code()).isEqualTo(Main.EXIT_USAGE);
        assertThat(unknown.err()).contains("ratis", "shared");
    }

    private Node start(String... more) throws IOException, InterruptedException {
        String[] settings = Stream.concat(
                        Stream.of("partitions.engine=ratis", "partitions.journal-size=1MiB"), Stream.of(more))
                .toArray(String[]::new);
        return OneNode.start(folder, OneNode.newHost(), settings);
    }

    private static JsonNode json(Node node, String... words) throws IOException {
        return new ObjectMapper().readTree(output(node, with(words, "-o", "json")));
    }

    private static String output(Node node, String... words) {
        return CommandRun.output(with(words, "--address", node.address()));
    }

    private static CommandRun run(Node node, String... words) {
        return CommandRun.of(with(words, "--address", node.address()));
    }

    private static String[] with(String[] words, String option, String value) {
        return Stream.concat(Stream.of(words), Stream.of(option, value)).toArray(String[]::new);
    }
}
