package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The programs of {@code compat/amqp/programs}, with Spring AMQP and RabbitMQ's JMS client. The expected results are those of RabbitMQ:
 * {@code -Dholdfast.rabbitmq=amqp://127.0.0.1:5672} runs the programs there.
 */
class AmqpProgramsIT {
    private static final Path BUILT = Path.of("compat/amqp/programs", "target").toAbsolutePath();

    private static EmbeddedCluster cluster;
    private static String url = System.getProperty("holdfast.rabbitmq");

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(Files.isDirectory(BUILT), "run ./mvnw -f chaos-tests/compat/amqp/programs/pom.xml package first");
        if (url == null) {
            cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.AMQP));
            url = "amqp://" + cluster.amqpAddress(2);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.passed();
            cluster.close();
        }
    }

    @Test
    void shouldServeSpringsListeners() throws Exception {
        assertThat(results("SpringListeners"))
                .containsExactly(
                        "first orders out of place: []",
                        "anonymous queue: [spring.events order.eu.audit text/plain PERSISTENT]",
                        "manual acks: [false, true]",
                        "reply: ONE directly",
                        "reply: TWO through a queue",
                        "replies: [THREE directly, FOUR directly]",
                        "requeued after an exception: [false, true]",
                        "attempts: 3",
                        "dead letter: poison [spring.failing rejected 1] rejected",
                        "retries with a wait: [spring.wait expired 3, spring.work rejected 3]",
                        "missing queue: null",
                        "first: priority 5",
                        "purged: 2",
                        "other arguments: true",
                        "deleted: true",
                        "consumers: 2",
                        "after a deletion: FIVE directly",
                        "committed copy: second",
                        "other copies: 0",
                        "confirm: true",
                        "confirm: true NO_ROUTE",
                        "confirm: false");
    }

    @Test
    @Tag("slow")
    void shouldServeTheJmsClient() throws Exception {
        assertThat(results("JmsSessions"))
                .containsExactly(
                        "text: [true, 1099511627776, true, order-7, 7]",
                        "map: 12.5",
                        "last: end",
                        "empty: null",
                        "selected: [green]",
                        "still there: [red, green, red]",
                        "redelivered: false",
                        "redelivered: true",
                        "acknowledged: null",
                        "committed: second input",
                        "left: null null",
                        "subscriber: [1, 2]",
                        "durable subscriber: [1, 2]",
                        "replies: [ONE, TWO]");
    }

    private List<String> results(String program) throws IOException, InterruptedException {
        try (DocumentedShell shell = new DocumentedShell(folder)) {
            shell.install(
                    program,
                    "-Xmx256m -cp '" + BUILT.resolve("classes") + File.pathSeparator + BUILT.resolve("lib") + "/*' "
                            + program);
            return shell.run(program + " " + url)
                    .lines()
                    .filter(line -> line.startsWith("= "))
                    .map(line -> line.substring(2))
                    .toList();
        }
    }
}
