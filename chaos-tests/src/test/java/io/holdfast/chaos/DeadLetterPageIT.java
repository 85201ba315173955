package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The dead letters on the page of a queue group, in a browser. The commands that the page shows run on a second, equal group. */
class DeadLetterPageIT extends HealthyCluster {
    private static final String AWKWARD = "-it's <b>\"bad\"</b> $HOME\n(really)";

    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        share(1, List.of());
        browser = Browser.open(cluster.httpUrl(1));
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

    /** Publishes a record for each reason, and lets each group reject it with that reason. */
    private static void addLetters(String topic, List<String> groups, List<String> reasons) {
        try (Producer producer = client.newProducer()) {
            reasons.forEach(reason -> producer.send(ProducerRecord.of(topic, null, reason.getBytes(UTF_8))));
        }
        for (String group : groups) {
            QueueLeases queue = client.queueLeases(topic, group, "m");
            for (int left = reasons.size(); left > 0; ) {
                List<Settlement> rejections = queue.poll(left, RunningCluster.PATIENCE, null).stream()
                        .map(one -> new Settlement(
                                one.lease(),
                                Settlement.Outcome.REJECT,
                                null,
                                new String(one.record().value(), UTF_8)))
                        .toList();
                assertThat(queue.settle(rejections)).isNotEmpty();
                left -= rejections.size();
            }
            RunningCluster.await(
                    "the dead letters",
                    RunningCluster.PATIENCE,
                    () -> client.queueGroups()
                                    .describe(topic, group)
                                    .partitions()
                                    .get(0)
                                    .deadPending()
                            == 0);
        }
    }

    private static List<Long> ready(String topic, String group) {
        return client.queueGroups().peek(topic, group, PeekSettings.builder().build(), "").records().stream()
                .map(one -> one.record().offset())
                .toList();
    }

    /** Runs the command of the open dialog for the group "typed". A shell splits it into words. */
    private static void runShownCommand() throws IOException {
        String shown = browser.texts("dialog .command code").get(0);
        Process shell = new ProcessBuilder("sh", "-c", "holdfast() { printf '%s\\0' \"$@\"; }; " + shown).start();
        Stream<String> words = Stream.of(new String(shell.getInputStream().readAllBytes(), UTF_8).split("\0"))
                .map(word -> word.equals("clicked") ? "typed" : word);
        assertThat(Main.execute(Stream.concat(words, Stream.of("-a", cluster.address(1)))
                        .toArray(String[]::new)))
                .as(shown)
                .isZero();
    }

    private static void redriveBothWays(String plan, Long... ready) throws IOException {
        browser.see(plan);
        runShownCommand();
        browser.click("Deliver again");
        browser.click("Close");
        assertThat(ready("jobs", "clicked")).containsExactly(ready).isEqualTo(ready("jobs", "typed"));
    }

    private static void clickRow(int row) {
        browser.run("document.querySelectorAll('[aria-label=\"Dead letters by reason\"] button')[" + row + "].click()");
    }

    @Test
    void shouldShowCommandsThatDoWhatTheButtonsDo() throws IOException {
        client.topics().create("jobs", 1, 1);
        addLetters(
                "jobs",
                List.of("clicked", "typed"),
                List.of("order 1 is late", "order 22 is late", "", AWKWARD, "order 3 is late again", "refused"));
        browser.go("queues/jobs/clicked");
        browser.see("order <n> is late");

        clickRow(0);
        redriveBothWays(
                "2 records with the reason “order <n> is late” will be delivered again, only to clicked.", 0L, 1L);
        clickRow(1);
        redriveBothWays("1 record will be delivered again", 0L, 1L, 2L);
        clickRow(2);
        redriveBothWays("1 record with the reason “-it's <b>", 0L, 1L, 2L, 3L);
        browser.click("Deliver all again");
        redriveBothWays(
                "2 records will be delivered again, only to clicked. Left out: 4 delivered again before.",
                0L,
                1L,
                2L,
                3L,
                4L,
                5L);
    }

    @Test
    void shouldDeleteWhatItHasAskedAbout() throws IOException {
        client.topics().create("mail", 1, 1);
        List<String> groups = List.of("clicked", "typed");
        addLetters(
                "mail",
                groups,
                IntStream.range(0, 4_000)
                        .mapToObj(i -> "mailbox " + i + " is full")
                        .toList());
        browser.go("queues/mail/clicked");
        RunningCluster.await(
                "all pages to be counted",
                RunningCluster.PATIENCE,
                () -> browser.texts("[aria-label=\"Dead letters by reason\"] td").stream()
                        .anyMatch(cell -> cell.strip().equals("4,000")));

        browser.click("Delete all");
        browser.see("This deletes 4,000 dead letters.");
        runShownCommand();
        addLetters("mail", groups, List.of("after the question"));
        browser.click("Delete for good");

        browser.see("after the question");
        for (String group : groups) {
            RunningCluster.await(
                    "one dead letter",
                    RunningCluster.PATIENCE,
                    () -> client.deadLetters("mail", group).count() == 1);
        }
    }

    @Test
    void shouldKeepGroupsApartWhoseNamesLookAlikeWhenJoined() {
        client.topics().create("shop", 1, 1);
        client.topics().create("shop.eu", 1, 1);
        addLetters("shop", List.of("eu.mail"), List.of("own reason"));
        addLetters("shop.eu", List.of("mail"), List.of("foreign reason"));
        browser.go("queues/shop/eu.mail");
        browser.see("shop.eu.mail.dlq1");
        assertThat(browser.text()).contains("own reason").doesNotContain("foreign reason");

        browser.click("Delete all");
        browser.click("Delete for good");

        RunningCluster.await(
                "the purge",
                RunningCluster.PATIENCE,
                () -> client.deadLetters("shop", "eu.mail").count() == 0);
        assertThat(client.deadLetters("shop.eu", "mail").count()).isEqualTo(1);
    }
}
