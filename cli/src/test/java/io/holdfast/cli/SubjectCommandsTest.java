package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Responder;
import io.holdfast.client.Subscription;
import io.holdfast.client.TopicConfig;
import io.holdfast.testing.EmbeddedNode;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands publish, subscribe, request and reply, with one node. */
class SubjectCommandsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static EmbeddedNode node;
    private static HoldfastClient client;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start();
        client = node.connect();
        client.topics()
                .create(
                        "shop",
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects(List.of("orders.>"))
                                .build());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void shouldSayWhereMessagesAreStoredAndPrintThemInEachForm() {
        CommandRun published = run("a\nb\u001b[2J\n", "publish", "orders.eu", "-k", "k", "-H", "trace=1=2");
        assertThat(published.err()).contains("2 messages stored in topic shop, the last at partition 0");

        CommandRun text = run("", "subscribe", "orders.eu", "--from", "earliest", "-n", "2", "-o", "text");
        assertThat(text.err()).contains("subscribed to orders.eu; stored messages come from shop");
        assertThat(out(text)).contains("orders.eu a\norders.eu b").doesNotContain("\u001b[2J");

        String json = out(run("", "subscribe", "orders.eu", "--last", "-n", "1", "-o", "json"))
                .lines()
                .filter(line -> line.startsWith("{")) // the node of this test logs to the same place
                .findFirst()
                .orElseThrow();
        assertThat(json)
                .contains("\"subject\":\"orders.eu\"", "\"topic\":\"shop\"", "\"key\":\"k\"", "\"last_value\":true")
                .contains("\"headers\":[{\"name\":\"trace\",\"value\":\"1=2\"}]");

        try (Subscription copies = client.subjects().subscribe("copies.>")) {
            assertThat(run(json, "publish", "copies.eu", "-i", "json").err())
                    .contains("1 message sent to the present subscribers, and not stored");
            ReceivedMessage copy = copies.poll(PATIENCE);
            assertThat(copy).isNotNull();
            assertThat(copy.subject()).isEqualTo("copies.eu");
            assertThat(copy.text()).isEqualTo("b\u001b[2J");
            assertThat(copy.stored()).isNull();
        }
    }

    @Test
    void shouldPublishTheOtherLinesIfOneIsTooLarge() {
        CommandRun run = run("x".repeat(6 << 20) + "\nsmall\n", "publish", "orders.large");

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("1 message stored", "line 1: split the", "(outcome NOT_APPLIED)");
    }

    @Test
    void shouldPrintAReplyOrSayWhyThereIsNone() {
        assertThat(run("", "request", "nobody.home", "x").code()).isEqualTo(1);

        Responder responder = client.subjects()
                .serve(
                        "greet.*",
                        request -> request.subject().equals("greet.silent")
                                ? null
                                : ("hello " + request.text()).getBytes(UTF_8));
        try (responder) {
            assertThat(out(run("you", "request", "greet.en", "--timeout", "1m")))
                    .contains("hello you\n");
            CommandRun late = run("", "request", "greet.silent", "x", "--timeout", "50ms");
            assertThat(late.code()).isEqualTo(1);
            assertThat(late.err()).startsWith("holdfast request: ").hasLineCount(1);
        }
    }

    @Test
    void shouldEchoRequestsAndEndQuietlyWhenItsPipeIsClosed(@TempDir Path folder) throws Exception {
        Path err = folder.resolve("err");
        Process reply = BackgroundCommand.process(List.of("reply", "echo.>", "-a", node.address()))
                .redirectError(err.toFile())
                .start();
        try {
            BackgroundCommand.awaitSubscribed(reply, err);
            try (BufferedReader head = reply.inputReader(UTF_8)) {
                assertThat(ask("one")).isEqualTo("one");
                assertThat(head.readLine()).isEqualTo("one");
            }

            assertThat(ask("two")).isEqualTo("two");

            assertThat(reply.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(err)).doesNotContain("holdfast reply", "Exception");
        } finally {
            reply.destroyForcibly();
        }
    }

    private static String ask(String text) {
        return client.subjects().request(Message.of("echo.x", text), PATIENCE).text();
    }

    private static CommandRun run(String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("-a", node.address()));
        return CommandRun.withInput(input.getBytes(UTF_8), all.toArray(String[]::new));
    }

    private static String out(CommandRun run) {
        assertThat(run.code()).as(run.err()).isZero();
        return new String(run.out(), UTF_8);
    }
}
