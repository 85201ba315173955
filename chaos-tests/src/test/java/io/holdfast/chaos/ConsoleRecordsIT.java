package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.QueueSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** How the console shows, finds and counts records. */
class ConsoleRecordsIT extends HealthyCluster {
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
        browser = Browser.open(cluster.httpUrl(1));
        client.topics().create("long", 1, 1);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("long", null, new byte[] {-1, 'N', 'e', 'e', 'd', 'l', 'e'}));
            for (int i = 1; i < 25_000; i++) {
                producer.send(ProducerRecord.of("long", null, bytes(i % 200 == 0 ? "straw " + i : "hay")));
            }
            producer.send(ProducerRecord.of("long", null, bytes("needle")));
        }
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void shouldHaveNoErrors() {
        assertThat(browser.errors()).isEmpty();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Test
    void shouldShowTheSubjectOfARecordThatItHasProduced() {
        client.topics().create("shop", 1, 1);
        browser.go("topics/shop");
        browser.click("Produce");
        browser.type("subject", "orders.eu.created");
        browser.click("Produce");
        browser.see("Stored on a majority");
        browser.click("Close");

        browser.go("topics/shop/records");

        browser.see("0@0");
        assertThat(browser.texts(".row .value")).singleElement().asString().startsWith("orders.eu.created");
    }

    @Test
    void shouldIndentJsonWithoutChangingIt() {
        client.topics().create("json", 1, 1);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(
                    "json",
                    bytes("1.0"),
                    bytes("{\"z\":9007199254740993,\"2\":[1.10,1e400,-0],\"z\":\"\\u00e9 \\\",{:\\\\\",\"1\":{}}")));
        }

        browser.go("record/json/0/0");
        browser.see("9007199254740993");

        assertThat(browser.texts("pre")).containsExactly("1.0", """
                {
                  "z": 9007199254740993,
                  "2": [
                    1.10,
                    1e400,
                    -0
                  ],
                  "z": "\\u00e9 \\",{:\\\\",
                  "1": {}
                }""");
    }

    @Test
    void shouldOpenWithTheLastRecordsOfAllPartitionsAndThenFollow() {
        client.topics().create("recent", 3, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 90; i++) {
                producer.send(new ProducerRecord("recent", i < 70 ? 1 : 0, null, bytes("" + i), List.of(), 0));
                if (i == 69) {
                    producer.flush();
                    long flushedMs = System.currentTimeMillis();
                    RunningCluster.await(
                            "a later time", RunningCluster.PATIENCE, () -> System.currentTimeMillis() > flushedMs);
                }
            }
            producer.flush();

            browser.go("topics/recent/records");
            browser.see("Following · 50 records");
            producer.send(ProducerRecord.of("recent", null, bytes("90"))).join();
            browser.see("Following · 51 records");
        }

        assertThat(browser.texts(".records .value"))
                .isEqualTo(IntStream.rangeClosed(0, 50)
                        .mapToObj(i -> "" + (90 - i))
                        .toList());
    }

    @Test
    void shouldFindInTheWholeTopic() {
        openLongTopic();

        browser.type("find", "NEEDLE");
        browser.see("Searched all · 2 matches in 25,001 records");
        assertThat(browser.texts(".records .place")).containsExactly("0@0", "0@25000");

        browser.type("find", "straw");
        browser.see("Stopped at 80 % · 100 matches");
        browser.click("Search on");
        browser.see("Searched all · 124 matches in 25,001 records");

        browser.type("find", "thread");
        browser.see("No record matches.");
    }

    @Test
    void shouldNotSayThatNothingMatchesAfterAPart() {
        openLongTopic();
        browser.run("""
                window.realFetch = fetch;
                window.fetch = (url, options) => (/start.offset=[1-9]/.test(url)
                  ? new Promise((answer, fail) => options.signal.addEventListener('abort', () => fail(options.signal.reason)))
                  : realFetch(url, options));""");
        try {
            browser.type("find", "thread");
            browser.see("0 matches in 10,000 records");
            browser.click("Stop");
            browser.see("The search is not complete.");
        } finally {
            browser.run("window.fetch = realFetch");
        }

        browser.click("Search on");
        browser.see("Searched all · 0 matches in 25,001 records");
    }

    private static void openLongTopic() {
        browser.go("topics/long");
        browser.click("Records");
        browser.see("Following · 50 records");
    }

    @Test
    void shouldShowParkedRecordsInTheOverviewAndOnThePageOfTheirGroup() {
        client.topics().create("keyed", 1, 1);
        client.queueGroups()
                .create(
                        "keyed",
                        "strict",
                        QueueGroupConfig.builder()
                                .order(QueueOrder.KEYED_PARK_FAILED)
                                .build());
        try (Producer producer = client.newProducer();
                QueueConsumer worker = client.newQueueConsumer(QueueSettings.of("keyed", "strict"))) {
            producer.send(ProducerRecord.of("keyed", bytes("key"), bytes("value")))
                    .join();
            worker.poll(RunningCluster.PATIENCE).reject("broken").join();
        }

        browser.go("");
        browser.see("Queue group strict of keyed has 1 parked record.");
        browser.click("Show");
        browser.see("keyed park failed");

        assertThat(browser.texts("time-plot .u-legend tr")).contains("Parked1", "Ready0");
    }

    @Test
    void shouldListTheTopicsThatHaveScheduledRecords() {
        client.topics().create("reminders", 2, 1);
        try (Producer producer = client.newProducer()) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord("reminders", partition, null, bytes("wake up"), List.of(), 0)
                        .withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
            }
            producer.prepare("<b>shop</b>", ProducerRecord.of("reminders", null, bytes("sold")))
                    .join();
        }

        browser.go("schedule");
        browser.see("reminders");
        assertThat(browser.texts("tbody td")).hasSize(4).startsWith("reminders", "3", "1");
        browser.click("reminders");
        browser.see("wake up");
        browser.see("<b>shop</b>");
    }
}
