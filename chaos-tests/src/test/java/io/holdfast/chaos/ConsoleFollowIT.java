package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A browser that follows a topic while the node that serves it stops and starts. */
class ConsoleFollowIT extends CrashingCluster {
    private static final String TOPIC = "tail";
    private static final int STEP = 60;

    @BeforeAll
    static void start() throws IOException {
        share(List.of());
    }

    @Test
    void shouldShowEachRecordOnceAcrossAPauseAndARestart() throws IOException {
        client.topics().create(TOPIC, 3, 3);
        try (Browser browser = Browser.open(cluster.httpUrl(1));
                Producer producer = client.newProducer()) {
            browser.go("topics/" + TOPIC + "/records");
            browser.see("Following");
            produce(producer, 0);
            browser.see("· " + STEP + " records");

            browser.click("Pause");
            browser.see("Paused");
            produce(producer, 1);
            browser.click("Resume");
            browser.see("· " + 2 * STEP + " records");

            cluster.kill(1);
            produce(producer, 2);
            cluster.startKilled();
            produce(producer, 3);
            browser.see("· " + 4 * STEP + " records");

            List<Integer> shown = browser.texts(".records .value").stream()
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
            assertThat(shown).isEqualTo(IntStream.range(0, 4 * STEP).boxed().toList());
        }
    }

    private static void produce(Producer producer, int step) {
        for (int i = step * STEP; i < (step + 1) * STEP; i++) {
            byte[] number = Integer.toString(i).getBytes(UTF_8);
            producer.send(ProducerRecord.of(TOPIC, number, number));
        }
        producer.flush();
    }
}
