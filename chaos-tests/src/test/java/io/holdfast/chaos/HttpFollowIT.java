package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.HttpCaller.Event;
import io.holdfast.chaos.HttpCaller.Events;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Following a topic as server-sent events while nodes restart. */
class HttpFollowIT {
    private static final int PARTITIONS = 4;
    private static final int RECORDS = 400;
    private static final int RESTARTS = 3;

    @Test
    void shouldMissAndRepeatNothingWhileNodesRestart() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create("live", PARTITIONS, 3);
            AtomicInteger received = new AtomicInteger();
            CompletableFuture<Void> changes =
                    CompletableFuture.runAsync(() -> publishAndRestart(cluster, client, received));

            List<Event> events = follow(cluster, received);

            changes.join();
            TreeMap<Integer, List<String>> values = new TreeMap<>();
            for (Event event : events) {
                values.computeIfAbsent(event.data().get("partition").asInt(), partition -> new ArrayList<>())
                        .add(event.data().at("/record/value").asString());
            }
            assertThat(values).hasSize(PARTITIONS);
            values.forEach((partition, found) -> assertThat(found)
                    .as("partition %d", partition)
                    .isEqualTo(IntStream.range(0, RECORDS)
                            .filter(i -> i % PARTITIONS == partition)
                            .mapToObj(Integer::toString)
                            .toList()));
            cluster.passed();
        }
    }

    /** Each restart happens after the client has received further records, so that its stream breaks in the middle. */
    private static void publishAndRestart(EmbeddedCluster cluster, HoldfastClient client, AtomicInteger received) {
        try (Producer producer = client.newProducer()) {
            int sent = 0;
            for (int round = 0; round <= RESTARTS; round++) {
                int end = RECORDS * (round + 1) / (RESTARTS + 1);
                for (; sent < end; sent++) {
                    producer.send(ProducerRecord.of(
                                    "live",
                                    sent % PARTITIONS,
                                    null,
                                    Integer.toString(sent).getBytes(UTF_8)))
                            .join();
                }
                int half = end - RECORDS / (RESTARTS + 1) / 2;
                cluster.await("half of the records", RunningCluster.PATIENCE, () -> received.get() >= half);
                if (round < RESTARTS) {
                    cluster.restart(1 + round % 3);
                }
            }
        }
    }

    /** As a browser does, but at another node each time. */
    private static List<Event> follow(RunningCluster cluster, AtomicInteger received) {
        List<Event> events = new ArrayList<>();
        HttpCaller http = new HttpCaller(cluster);
        String last = "";
        for (int attempt = 0; events.size() < RECORDS; attempt++) {
            HttpCaller resuming = last.isEmpty() ? http : http.with("Last-Event-ID", last);
            try (Events stream = resuming.follow(1 + attempt % 3, "/v1/topics/live/records?from=earliest")) {
                while (events.size() < RECORDS) {
                    Event event = stream.next();
                    last = event.id();
                    if (event.name().isEmpty()) {
                        events.add(event);
                        received.incrementAndGet();
                    }
                }
            } catch (IOException e) {
                // the node stops or starts: the next one goes on
            }
        }
        return events;
    }
}
