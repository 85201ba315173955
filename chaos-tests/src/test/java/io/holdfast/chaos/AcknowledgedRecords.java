package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReceivedRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/** The records that a topic with one partition has acknowledged, by their offsets. Compression leaves their values as they are. */
final class AcknowledgedRecords {
    final String topic;
    final NavigableMap<Long, String> values = new TreeMap<>();
    private final Random random;

    AcknowledgedRecords(HoldfastClient client, String topic, int replicas) {
        this.topic = topic;
        this.random = new Random(topic.hashCode());
        client.topics().create(topic, 1, replicas);
    }

    /** Each record gets an entry of its own. Returns the offset of the last one. */
    long publish(HoldfastClient client, int count, int bytes) {
        long offset = -1;
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < count; i++) {
                byte[] value = new byte[bytes];
                random.nextBytes(value);
                offset = producer.send(ProducerRecord.of(topic, null, value))
                        .join()
                        .offset();
                if (values.put(offset, new String(value, ISO_8859_1)) != null) {
                    throw new AssertionError("offset " + offset + " of " + topic + " was acknowledged twice");
                }
            }
        }
        return offset;
    }

    /** Returns the offset of a record that is not remembered; negative if the topic takes none within some seconds. */
    long tryToPublish(HoldfastClient client) {
        ProducerSettings settings = ProducerSettings.builder()
                .deliveryTimeout(Duration.ofSeconds(3))
                .build();
        try (Producer producer = client.newProducer(settings)) {
            return producer.send(ProducerRecord.of(topic, null, new byte[1]))
                    .join()
                    .offset();
        } catch (CompletionException | HoldfastException refused) {
            return -1;
        }
    }

    /** What a node returns; any node if it is null. */
    Map<Long, String> read(HoldfastClient client, String node) {
        long end = client.topics().offsets(topic, Position.latest()).get(0);
        Map<Long, String> found = new TreeMap<>();
        for (ReceivedRecord record : LogChecker.read(client, node, topic, 0, end)) {
            found.put(record.offset(), new String(record.value(), ISO_8859_1));
        }
        return found;
    }

    /** The acknowledged offsets for which a node returns no record, or another one. */
    List<Long> missing(HoldfastClient client, String node) {
        Map<Long, String> found = read(client, node);
        return values.keySet().stream()
                .filter(offset -> !values.get(offset).equals(found.get(offset)))
                .toList();
    }

    void awaitOn(RunningCluster cluster, HoldfastClient client, int... nodes) {
        for (int node : nodes) {
            cluster.awaitCaughtUp(client, node, topic, 0, values.lastKey() + 1, RunningCluster.PATIENCE);
        }
    }
}
