package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.util.Durations;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which reads keep a partition active. */
@OnlyOnRatis
class ReadHibernationIT {
    /** Twice the time in which a follower reports its reads. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    @Test
    void shouldStayActiveForGetsAtAFollowerButNotForWatchers() throws Exception {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.startWith(3, List.of("partitions.hibernate-after=" + IDLE.toSeconds() + "s"));
                HoldfastClient client = cluster.connect()) {
            TopicConfig stream = TopicConfig.builder().replicas(3).stream(
                            StreamConfig.builder().build())
                    .build();
            client.topics().create("read", stream);
            client.topics().create("watched", stream);

            // A machine that stalls can delay the follower's report, so a round may be repeated.
            RunningCluster.await("a round in which only the watched stream hibernates", PATIENCE, () -> {
                write(client, "read");
                write(client, "watched"); // the later write, so without the gets it would hibernate last
                int follower = cluster.leaderOf(client, "read", 0) % 3 + 1;
                RunningCluster.await("hibernation", PATIENCE, () -> {
                    get(cluster, follower, "read"); // too rarely to activate it
                    watch(cluster, "watched");
                    return hibernates(cluster, client, "watched");
                });
                return !hibernates(cluster, client, "read");
            });

            RunningCluster.await("the activation by gets", PATIENCE, () -> {
                IntStream.range(0, 100).forEach(i -> get(cluster, 1, "watched"));
                return !hibernates(cluster, client, "watched");
            });
            RunningCluster.await("hibernation after the last get", PATIENCE, () -> hibernates(cluster, client, "read"));
        }
    }

    private static void write(HoldfastClient client, String topic) {
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(topic, null, new byte[1]));
        }
    }

    private static void get(RunningCluster cluster, int node, String topic) {
        FindRecordsRequest last =
                FindRecordsRequest.newBuilder().setTopic(topic).setLast(true).build();
        assertThat(StreamServiceGrpc.newBlockingStub(cluster.channel(node))
                        .withDeadlineAfter(PATIENCE)
                        .findRecords(last)
                        .getRecordsCount())
                .isOne();
    }

    /** A request that arrives while its replica is closing activates it again, so the waits are long. */
    private static void watch(RunningCluster cluster, String topic) {
        FindRecordsRequest next = FindRecordsRequest.newBuilder()
                .setTopic(topic)
                .setStart(Start.newBuilder().setLatest(true))
                .setWait(Durations.fromMillis(1_500))
                .build();
        IntStream.rangeClosed(1, 3)
                .mapToObj(node ->
                        StreamServiceGrpc.newFutureStub(cluster.channel(node)).findRecords(next))
                .toList()
                .forEach(found -> assertThat(Futures.getUnchecked(found).getRecordsCount())
                        .isZero());
    }

    private static boolean hibernates(RunningCluster cluster, HoldfastClient client, String topic) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> cluster.replicas(client, node, topic).get(0))
                .allMatch(replica -> replica != null && replica.role() == ReplicaRole.HIBERNATED);
    }
}
