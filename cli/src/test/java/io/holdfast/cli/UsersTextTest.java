package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.holdfast.cli.log.PrintableMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import io.holdfast.node.Node;
import io.holdfast.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Users' text is shown, and never obeyed, by a terminal or a reader of the log. */
class UsersTextTest {
    private static final String TEXT = "a\u001b[2J\r\nforged\u009b\u202e\u2066\u2028\u007fz";
    private static final String SHOWN = "a\\u001b[2J\\r\\nforged\\u009b\\u202e\\u2066\\u2028\\u007fz";
    private static final String OBEYED = "[\u001b\r\u009b\u202e\u2066\u2028\u007f]|(?m)^forged";

    @Test
    void shouldEscapeReasonsMembersAndRecords(@TempDir Path directory) throws Exception {
        String host = OneNode.newHost();
        String address = host + ":7400";
        try (Node node = OneNode.start(directory, host);
                HoldfastClient client = HoldfastClient.connect(address)) {
            client.topics().create("t", 1, 1);
            CommandRun.output("queue", "create", "t", "g", "-a", address);
            try (Producer producer = client.newProducer()) {
                for (int i = 0; i < 3; i++) {
                    producer.send(ProducerRecord.of("t", TEXT.getBytes(UTF_8), TEXT.getBytes(UTF_8)));
                }
            }
            QueueLeases leases = client.queueLeases("t", "g", TEXT);
            Duration hour = Duration.ofHours(1);
            var failed = leases.poll(1, Duration.ofSeconds(30), hour).get(0);
            leases.settle(List.of(new Settlement(failed.lease(), Settlement.Outcome.RETRY, hour, TEXT)));
            assertThat(leases.poll(1, Duration.ofSeconds(30), hour)).hasSize(1);

            for (String command : List.of(
                    "queue peek t g",
                    "queue peek t g -o json",
                    "queue describe t g",
                    "explain t/0@0",
                    "explain t/0@1",
                    "queue poll t g",
                    "consume t -o json")) {
                assertThat(CommandRun.output((command + " -a " + address).split(" ")))
                        .as(command)
                        .contains(SHOWN.substring(SHOWN.indexOf("[2J"), SHOWN.indexOf("forged")))
                        .doesNotContainPattern(OBEYED);
            }
            String json = CommandRun.output("consume", "t", "-n", "1", "-o", "json", "-a", address);
            assertThat(new ObjectMapper().readTree(json).path("value").stringValue(null))
                    .isEqualTo(TEXT);
            assertThat(CommandRun.output("consume", "t", "-n", "1", "-a", address))
                    .isEqualTo(TEXT + "\n");
        }
    }

    @Test
    void shouldQuoteAWrongArgumentWholeAndOnOneLine() {
        assertThat(CommandRun.of("explain", TEXT).err())
                .contains("'" + SHOWN + "' is not TOPIC")
                .hasLineCount(1);
        assertThat(CommandRun.of("produce", "t", TEXT).err()).contains(SHOWN).doesNotContainPattern(OBEYED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Müller 日本語 \\n", "👩\u200d💻", "می\u200cخواهم"})
    void shouldLeaveOrdinaryText(String text) {
        assertThat(Printable.of(text)).isEqualTo(text);
    }

    @Test
    void shouldShowInvisibleCharactersInNames() {
        assertThat(Printable.of("ad\u200dmin\ufeff\ud800")).isEqualTo("ad\\u200dmin\\ufeff\\ud800");
    }

    @ParameterizedTest
    @ValueSource(strings = {TEXT, "plain", "two words", "it's $HOME; `id` \\ \"x\" *", "'\\\n!1", ""})
    void shouldSuggestWordsThatAShellReadsBack(String text) throws IOException {
        String word = ShellWords.quote(text);
        Process shell = new ProcessBuilder("bash", "-c", "printf '<%s>' " + word).start();
        assertThat(shell.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("<" + text + ">");
        assertThat(word).doesNotContainPattern(OBEYED);
    }

    @Test
    void shouldEscapeMessagesAndExceptionsInTheLog() throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(Main.class.getResource("/holdfast-logback.xml"));
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        var encoder = ((ConsoleAppender<ILoggingEvent>) root.getAppender("out")).getEncoder();
        IOException failure = new IOException(TEXT, new IllegalStateException(TEXT));
        failure.addSuppressed(new IllegalArgumentException(TEXT));

        assertThat(encoder.encode(new LoggingEvent("", root, Level.WARN, "member {}", failure, new Object[] {TEXT})))
                .asString(UTF_8)
                .contains("member " + SHOWN + "\n", "\tat io.holdfast")
                .contains("IOException: " + SHOWN, "StateException: " + SHOWN, "ArgumentException: " + SHOWN)
                .doesNotContainPattern(OBEYED);

        LoggingEvent settings = new LoggingEvent("", root, Level.INFO, "settings\n  a = 1", null, null);
        settings.addMarker(PrintableMessage.LINES);
        assertThat(encoder.encode(settings)).asString(UTF_8).endsWith("settings\n  a = 1\n");
    }
}
