package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds and disconnects the consumers that hang. With -Dholdfast.pictures=FOLDER, it also takes the manual's pictures. */
@Timeout(600)
class ConsoleConnectionsIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of(RunningCluster.AMQP, RunningCluster.STOMP, RunningCluster.MQTT, RunningCluster.NATS));
    }

    @Test
    void shouldMoveTheMessagesOfAHangingConsumerOfEachProtocol(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.open(cluster.httpUrl(1));
                HangingConsumers consumers = new HangingConsumers(cluster, client, folder)) {
            HangingConsumers.Pair member = consumers.kafkaGroup();
            List<HangingConsumers.Pair> holding = List.of(
                    consumers.amqp(),
                    consumers.grpc(),
                    consumers.stomp(),
                    consumers.mqtt(),
                    consumers.nats(),
                    consumers.pubSub(),
                    consumers.kafkaShare());

            browser.go("");
            for (String protocol : List.of("gRPC", "MQTT", "NATS", "Pub/Sub", "Kafka")) {
                browser.see("The " + protocol + " client");
            }
            browser.see("Consumer group indexer has committed nothing");
            browser.see("The AMQP client billing-2 holds 1 message");
            browser.see("The STOMP client " + HangingConsumers.MARKUP);
            assertThat(browser.texts(".attention li"))
                    .filteredOn(line -> line.contains("disconnect it"))
                    .hasSize(holding.size() + 1);
            assertThat(CommandLineRun.run(0, "doctor", "--address", cluster.address(1)))
                    .contains("'billing-2'", "member indexer-2")
                    .doesNotContain("no members", "billing-1");
            browser.go("queues");
            browser.click("invoices: eu");
            browser.see("a consumer is stalled");
            picture(browser, "console-consumers.png");
            browser.click("billing-2");
            browser.see("Held messages");
            picture(browser, "console-connection.png");
            browser.go("connections");
            browser.see("billing-1");
            picture(browser, "console-connections.png");

            for (HangingConsumers.Pair pair : holding) {
                assertThat(pair.hasMoved().getAsBoolean()).as(pair.search()).isFalse();
                browser.go("connections");
                browser.type("search", pair.search());
                browser.choose("stalledFor", "60s");
                browser.click("Find");
                await(
                        "only " + pair.search(),
                        PATIENCE,
                        () -> browser.texts("tbody a").size() == 1);
                disconnect(browser, browser.texts("tbody a").get(0), pair);
            }
            browser.go("groups/indexer");
            disconnect(browser, member.search(), member);
            assertThat(browser.errors()).allMatch(error -> error.contains("/v1/connections/") && error.contains("404"));
        }
    }

    private static void disconnect(Browser browser, String link, HangingConsumers.Pair pair) {
        browser.click(link);
        browser.click("Disconnect");
        browser.see("holdfast connection close");
        browser.click("Disconnect");
        browser.see("This connection has closed");
        await("the message of " + pair.search(), PATIENCE, pair.hasMoved());
    }

    private static void picture(Browser browser, String name) throws IOException {
        String folder = System.getProperty("holdfast.pictures");
        if (folder != null) {
            browser.picture(Files.createDirectories(Path.of(folder)).resolve(name));
        }
    }
}
