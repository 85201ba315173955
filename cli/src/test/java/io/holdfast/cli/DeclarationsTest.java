package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Exchanges, bindings and declared queues in the command line, in files for apply, and in backups. */
class DeclarationsTest {
    private static final String ODD = "a b\u001b[2J\n/\u202e";
    private static final String DEFINITIONS = """
            {"rabbit_version": "4.1.0", "users": [{"name": "guest"}], "vhosts": [{"name": "/"}, {"name": "shop"}],
             "policies": [{"vhost": "shop", "name": "p", "pattern": "^bill", "definition": {"message-ttl": 3600000}}],
             "exchanges": [{"vhost": "shop", "name": "events", "type": "headers"}],
             "queues": [{"vhost": "shop", "name": "billing"},
                        {"vhost": "shop", "name": "odd", "arguments": {"x-max-age": "7D"}}],
             "bindings": [
              {"vhost": "shop", "source": "events", "destination": "billing", "destination_type": "queue",
               "arguments": {"version": "2", "size": 2}},
              {"vhost": "shop", "source": "amq.fanout", "destination": "events", "destination_type": "exchange"},
              {"vhost": "shop", "source": "events", "destination": "odd", "destination_type": "queue"}]}
            """;

    private final EmbeddedNode node = EmbeddedNode.start();
    private final HoldfastClient client = node.connect();
    private final ExchangeAdmin exchanges = client.exchanges();

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    /** Returns standard output, then standard error. */
    private String run(int code, String input, String... command) {
        CommandRun run = CommandRun.withInput(
                input.getBytes(UTF_8),
                Stream.concat(Stream.of(command), Stream.of("-a", node.address()))
                        .toArray(String[]::new));
        String printed = new String(run.out(), UTF_8) + run.err();
        assertThat(run.code()).as(printed).isEqualTo(code);
        return printed;
    }

    /** ODD stands for a name that terminals would obey. */
    private String run(int code, String line) {
        return run(
                code,
                "",
                Stream.of(line.split(" ")).map(word -> word.replace("ODD", ODD)).toArray(String[]::new));
    }

    private JsonNode json(String line) throws IOException {
        return new ObjectMapper()
                .readTree(run(0, line + " -o json")
                        .lines()
                        .filter(one -> one.startsWith("{")) // the node logs to the same place
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void shouldManageAndShowDeclarationsWithAnyName() throws IOException {
        for (String line : List.of(
                "namespace create ODD",
                "namespace list",
                "exchange create ODD --type headers --namespace ODD",
                "exchange list",
                "declared-queue create ODD --argument x-max-length=5 --namespace ODD",
                "declared-queue list",
                "exchange bind ODD ODD --argument size=2 --namespace ODD",
                "exchange bindings ODD",
                "export")) {
            assertThat(run(0, line)).as(line).contains("[2J").doesNotContain("\u001b", "\u202e");
        }
        run(0, "two\nlines", "exchange", "publish", ODD, "key", "-H", "size=2", "--vhost", ODD);
        assertThat(run(1, "exchange publish ODD key text -H size=\"2\" --vhost ODD"))
                .contains("no binding");

        JsonNode queue;
        do { // a slow node answers without counts
            queue = json("declared-queue list");
        } while (!queue.has("ready"));
        assertThat(queue.path("name").asString()).isEqualTo(ODD);
        assertThat(queue.at("/arguments/x-max-length").intValue()).isEqualTo(5);
        assertThat(queue.path("ready").intValue()).isOne();
        assertThat(json("queue peek " + queue.path("topic").asString() + " declared")
                        .toString())
                .contains("two\\nlines");

        assertThat(run(1, "declared-queue create ODD --namespace ODD")).contains("x-max-length");
        assertThat(run(1, "declared-queue delete ODD --if-empty --namespace ODD"))
                .contains("not empty");
        assertThat(run(1, "exchange unbind ODD ODD --namespace ODD")).contains("there is no binding");
        assertThat(run(2, "exchange bind a b --argument x=[1")).contains("write valid JSON");
        for (String missing : List.of("exchange delete ODD", "declared-queue delete ODD", "namespace delete no")) {
            run(1, missing);
        }
        assertThat(run(0, "namespace delete ODD --plan")).contains("6 exchanges, 1 queues");
        assertThat(run(0, "declared-queue purge ODD --namespace ODD")).contains("purged 1 messages");
        run(0, "exchange unbind ODD ODD --argument size=2 --namespace ODD");
        run(0, "exchange delete ODD --if-unused --namespace ODD");
        run(0, "declared-queue delete ODD --if-empty --namespace ODD");
        run(0, "namespace delete ODD");
        assertThat(exchanges.namespaces()).containsExactly("/");
        assertThat(client.topics().list()).isEmpty();
    }

    @Test
    void shouldApplyRabbitsDefinitionsAndItsOwnExport() {
        assertThat(run(1, DEFINITIONS, "apply", "-f", "-", "--plan"))
                .contains("would leave out user guest", "cannot create queue odd", "declare queue odd")
                .contains("5 to change, 0 unchanged, 2 not possible, 2 left out");
        assertThat(exchanges.namespaces()).containsExactly("/");
        assertThat(run(1, DEFINITIONS, "apply", "-f", "-")).contains("5 changed, 0 unchanged, 2 not possible");
        assertThat(run(1, DEFINITIONS, "apply", "-f", "-")).contains("0 changed, 5 unchanged");
        assertThat(run(1, DEFINITIONS.replace("3600000", "60000"), "apply", "-f", "-"))
                .contains("cannot update queue billing", "its x-message-ttl is 3600000, not 60000");

        // An application declares its queue without the policy.
        assertThat(exchanges.declare(QueueDeclaration.of("billing").withNamespace("shop")))
                .matches(queue -> queue.declaration().arguments().containsKey("x-message-ttl"));

        client.topics().create("first", 1, 1);
        exchanges.declare(QueueDeclaration.of("first"));
        exchanges.declare(QueueDeclaration.of("brief").withArguments(Map.of("x-max-length", 1)));
        assertThat(run(0, "topics: {first: }", "apply", "-f", "-")).contains("0 changed, 1 unchanged");
        String export = export();
        assertThat(export).contains("topics:\n  first:").doesNotContain("declared", "_ns.");
        assertThat(run(0, export, "apply", "-f", "-")).contains("0 changed");

        deleteAll();
        run(0, export, "apply", "-f", "-");
        assertThat(export()).isEqualTo(export);
    }

    private String export() {
        String printed = run(0, "export"); // the node's log can come before and after it
        return printed.substring(printed.indexOf("topics:")).split("(?m)^\\d\\d:")[0];
    }

    private void deleteAll() {
        client.topics().list().forEach(topic -> client.topics().delete(topic.name()));
        exchanges.deleteNamespace("shop");
    }

    @Test
    void shouldRestoreQueuesWithTheirProgressAndRoutes(@TempDir Path backups) {
        exchanges.declareNamespace("shop");
        exchanges.declare(Exchange.of("dead", Exchange.Type.FANOUT).withNamespace("shop"));
        String topic = exchanges
                .declare(QueueDeclaration.of("work")
                        .withNamespace("shop")
                        .withArguments(Map.of("x-dead-letter-exchange", "dead")))
                .topic();
        String failed = exchanges
                .declare(QueueDeclaration.of("failed").withNamespace("shop"))
                .topic();
        exchanges.bind(Binding.toQueue("dead", "failed", "").withNamespace("shop"));
        exchanges.bind(Binding.toQueue("amq.direct", "work", "job").withNamespace("shop"));
        run(0, "declared-queue create replies --transient --auto-delete --namespace shop");
        exchanges.bind(Binding.toQueue("dead", "replies", "").withNamespace("shop"));
        for (String text : List.of("done", "open")) {
            exchanges.publish(
                    new ExchangeMessage("shop", "amq.direct", "job", text.getBytes(UTF_8), Map.of(), Map.of()));
        }
        assertThat(settleNext(topic, Settlement.Outcome.ACCEPT)).isEqualTo("done");
        String export = export();
        run(0, "backup create " + backups);
        deleteAll();

        assertThat(run(0, "backup restore " + backups + " --plan"))
                .contains("1 exchanges, 2 declared queues, 2 bindings");
        run(0, "backup restore " + backups);
        run(0, "backup restore " + backups + " --resume");

        assertThat(export()).isEqualTo(export).doesNotContain("replies");
        assertThat(settleNext(topic, Settlement.Outcome.REJECT)).isEqualTo("open");
        assertThat(settleNext(failed, Settlement.Outcome.ACCEPT)).isEqualTo("open");

        assertThat(run(0, "backup restore " + backups + " --topic " + topic + "=copy"))
                .contains("copy::declared");
        assertThat(client.queueGroups().list("copy").get(0).config().deadLetterExchange())
                .isNull();

        exchanges.deleteQueue("shop", "failed", false, false);
        exchanges.deleteExchange("shop", "dead", false);
        run(0, "backup restore " + backups + " --topic " + failed);
        assertThat(exchanges.bindings("shop")).extracting(Binding::source).containsOnly("dead", "amq.direct");
    }

    @Test
    void shouldNotExcludeAPartitionAgainFromAnOlderConfiguration() {
        client.topics().create("t", 2, 1);
        QueueGroupConfig older =
                QueueGroupConfig.builder().excludedPartitions(List.of(1)).build();
        client.queueGroups().create("t", "g", older);
        String exported = export();
        client.queueGroups().update("t", "g", config -> config.excludedPartitions(List.of()));

        assertThat(run(0, exported, "apply", "-f", "-")).doesNotContain("excluded");
        client.queueGroups().update("t", "g", older);

        assertThat(client.queueGroups().get("t", "g").config().excludedPartitions())
                .isEmpty();
    }

    private String settleNext(String topic, Settlement.Outcome outcome) {
        QueueLeases leases = client.queueLeases(topic, "declared", "test");
        QueueLeases.Leased one =
                leases.poll(1, Duration.ofSeconds(30), Duration.ofMinutes(10)).get(0);
        assertThat(leases.settle(List.of(new Settlement(one.lease(), outcome, null, ""))))
                .allMatch(result -> result.error() == null);
        return new String(one.record().value(), UTF_8);
    }
}
