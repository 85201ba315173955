package io.holdfast.chaos.scenario;

import io.holdfast.client.ClusterEvent;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A topic that fills the disks unevenly: only the partitions grow that began with a replica on one node. One thread. */
final class GrowingTopic implements AutoCloseable {
    private static final String NAME = "growing";
    private static final int PARTITIONS = 10;
    private static final int REPLICAS = 3;
    /** On both sides of the size from which records bypass the journal. */
    private static final int RECORD_BYTES_MAX = 160 << 10;

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Pattern MOVE =
            Pattern.compile("partition " + NAME + "/(\\d+) moves from nodes \\[(.*?)] to \\[(.*?)]");

    private final HoldfastClient client;
    private final Random random;
    private final List<TopicPartition> growing;
    private final Producer producer;

    GrowingTopic(HoldfastClient client, int node, Random random) {
        this.client = client;
        this.random = random;
        client.topics().create(NAME, PARTITIONS, REPLICAS);
        growing = client.topics().partitions(NAME).stream()
                .filter(route -> route.replicaNodes().contains(node))
                .map(PartitionDescription::partition)
                .toList();
        producer = client.newProducer(ProducerSettings.builder()
                .deliveryTimeout(Duration.ofSeconds(10))
                .build());
    }

    /** One disk that is nearly full is no reason to refuse records. */
    void growUntilRefused() {
        ClusterView.await("a refusal for lack of room", PATIENCE, () -> !write() && fullNodes() >= 2);
    }

    private long fullNodes() {
        return client.cluster().describe().nodes().stream()
                .filter(node ->
                        client.cluster().describe(node.address()).answered().diskFull())
                .count();
    }

    /** Sends a record to each partition that grows. Returns whether all are stored. */
    private boolean write() {
        List<CompletableFuture<Boolean>> sends = new ArrayList<>();
        for (TopicPartition partition : growing) {
            byte[] value = new byte[random.nextInt(RECORD_BYTES_MAX)];
            random.nextBytes(value);
            sends.add(producer.send(ProducerRecord.of(NAME, partition.partition(), null, value))
                    .handle((position, failure) -> failure == null));
        }
        return sends.stream().filter(CompletableFuture::join).count() == sends.size();
    }

    /** Returns the number of replicas that have moved. Fails if there is none, or if one has moved back. */
    int checkMoves() {
        Set<String> left = new HashSet<>();
        for (ClusterEvent event : client.cluster().events(0, Duration.ZERO)) {
            Matcher move = MOVE.matcher(event.text());
            if (move.lookingAt()) {
                List<String> from = List.of(move.group(2).split(", ", -1));
                List<String> to = List.of(move.group(3).split(", ", -1));
                if (to.stream().anyMatch(node -> left.contains(move.group(1) + "@" + node))) {
                    throw new IllegalStateException("a replica has moved back: " + event.text());
                }
                // A replica that is deleted and copied again on its node has not moved.
                from.stream()
                        .filter(node -> to.size() == REPLICAS && !to.contains(node))
                        .forEach(node -> left.add(move.group(1) + "@" + node));
            }
        }
        if (left.isEmpty()) {
            throw new IllegalStateException("the cluster has refused records before it moved any replica");
        }
        return left.size();
    }

    void trim() {
        for (TopicPartition partition : growing) {
            ClusterView.await("the trim of " + partition, PATIENCE, () -> {
                long end = client.topics().offset(partition, Position.latest());
                return client.topics().trim(partition, end) >= end;
            });
        }
    }

    void awaitRecovered() {
        ClusterView.await("records to be accepted again", PATIENCE, this::write);
        ClusterView.await(
                "all replicas to be in sync",
                PATIENCE,
                () -> client.cluster().health().impaired().isEmpty());
    }

    @Override
    public void close() {
        producer.close();
    }
}
