package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueDeclaration;
import java.util.Map;

/** From level 3 on: sealed and deleted queues whose dead letters wait for a full queue, in a checkpoint and in the log after it. */
record StoredLetters(HoldfastClient client) {
    private static final String FULL = "full";

    void writeFirst() {
        client.exchanges()
                .declare(QueueDeclaration.of(FULL)
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        publish(FULL);
        deleteWithLetter();
    }

    void writeSecond() {
        deleteWithLetter();
    }

    private void deleteWithLetter() {
        client.exchanges()
                .declare(QueueDeclaration.of("delay")
                        .withArguments(Map.of(
                                "x-message-ttl",
                                0L,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                FULL,
                                "x-queue-type",
                                "quorum",
                                "x-overflow",
                                "reject-publish",
                                "x-dead-letter-strategy",
                                "at-least-once")));
        publish("delay");
        client.exchanges().deleteQueue("/", "delay", true, true);
    }

    private void publish(String queue) {
        assertThat(client.exchanges().publish(new ExchangeMessage("/", "", queue, new byte[1], Map.of(), Map.of())))
                .isTrue();
    }

    void assertLettersArrive() throws InterruptedException {
        long arrived = 0;
        while (arrived < 3) {
            Thread.sleep(50);
            arrived += client.exchanges().purgeQueue("/", FULL);
        }
        assertThat(client.exchanges().queues("/")).hasSize(1);
    }
}
