package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import com.rabbitmq.client.Channel;
import io.holdfast.client.HoldfastClient;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DescribeStreamConsumerRequest;
import io.holdfast.v1.ExchangeServiceGrpc;
import io.holdfast.v1.GetQueueRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.StreamConfig;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The times of {@code x-expires} and {@code idle_max} count from the last use, whichever node has seen that use. */
@Tag("both-engines")
class QueueExpiryIT {
    private static final int HOUR_MS = 3_600_000;
    private static final String CONSUMER = "c";

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    private final AmqpClients amqp = new AmqpClients();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.AMQP, "partitions.hibernate-after=2s"));
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() {
        amqp.close();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldCountAUseThatAnotherLeaderHasSeen() throws Exception {
        Channel channel = channel(1);
        declare(channel, "moved");
        int first = cluster.leaderOf(client, "moved", 0);
        // A node forgets the queue if it sees another leader at one of its ticks, so one round can miss the fault.
        for (int round = 0; round < 3; round++) {
            moveLeader("moved", first % 3 + 1);
            long usedNanos = System.nanoTime();
            declare(channel, "moved");
            moveLeader("moved", first);

            assertThat(unusedFor("moved")).isLessThanOrEqualTo(Duration.ofNanos(System.nanoTime() - usedNanos));
        }
    }

    /** The preferred leader may only be cut off. A new term tells it that it has missed something. */
    @Test
    @OnlyOnRatis
    void shouldBeginATermBeforeAUseWithoutThePreferredLeader() throws Exception {
        declare(channel(1), "asleep");

        withoutPreferredLeader("asleep", (other, term) -> {
            declare(channel(other), "asleep");

            assertThat(termOf(other, "asleep")).isGreaterThan(term);
        });
    }

    @Test
    @OnlyOnRatis
    void shouldBeginATermBeforeAUseOfAStreamConsumerWithoutThePreferredLeader() throws Exception {
        createStream("described");
        createConsumer(1, "described", HOUR_MS);

        withoutPreferredLeader("described", (other, term) -> {
            StreamServiceGrpc.newBlockingStub(cluster.channel(other))
                    .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .describeStreamConsumer(DescribeStreamConsumerRequest.newBuilder()
                            .setTopic("described")
                            .setName(CONSUMER)
                            .setCountsAsUse(true)
                            .build());

            assertThat(termOf(other, "described")).isGreaterThan(term);
        });
    }

    /** The preferred leader may still serve the consumer, which needs no term. */
    @Test
    @OnlyOnRatis
    void shouldBeginATermBeforeAStreamConsumerExpiresWithoutThePreferredLeader() throws Exception {
        createStream("idle");

        withoutPreferredLeader("idle", (other, term) -> {
            ClusterState state = cluster.state(other);
            long groupId = state.image().groups().nextId();
            CompletableFuture<Long> termAtDeletion = new CompletableFuture<>();
            state.watch(() -> {
                QueueGroups groups = state.image().groups();
                if (!termAtDeletion.isDone() && groups.nextId() > groupId && groups.get(groupId) == null) {
                    termAtDeletion.complete(termOf(other, "idle"));
                }
            });
            createConsumer(other, "idle", 500);

            assertThat(termAtDeletion.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isGreaterThan(term);
        });
    }

    @Test
    @OnlyOnRatis
    void shouldNotTakeTheEndOfHibernationForAUse() throws Exception {
        declare(channel(1), "woken");
        await("a term that is no use", PATIENCE, () -> {
            awaitHibernated("woken");
            long asleepNanos = System.nanoTime();
            int leader = cluster.leaderOf(client, "woken", 0);
            cluster.replica(leader, "woken").activate().join();
            return unusedFor("woken").toNanos() > System.nanoTime() - asleepNanos;
        });
    }

    @Test
    void shouldExpireAnUnusedQueue() throws Exception {
        channel(1).queueDeclare("forgotten", true, false, false, Map.of("x-expires", 3_000));

        await(
                "the end of the queue",
                PATIENCE,
                () -> client.topics().list().stream()
                        .noneMatch(topic -> topic.name().equals("forgotten")));
    }

    private interface StandIn {
        void run(int node, long hibernatedTerm) throws Exception;
    }

    private static void withoutPreferredLeader(String topic, StandIn test) throws Exception {
        awaitHibernated(topic);
        List<Integer> placement = cluster.state(1).placement(cluster.state(1).group(topic, 0));
        int preferred = placement.get(0);
        int other = placement.get(1);
        long term = termOf(other, topic);
        cluster.stop(preferred);
        try {
            await("the loss to be known", PATIENCE, () -> cluster.state(other).isDown(preferred));
            test.run(other, term);
        } finally {
            cluster.start(preferred);
            cluster.awaitReady(preferred);
        }
    }

    private static long termOf(int node, String topic) {
        return cluster.replica(node, topic).group().term();
    }

    private static void createStream(String topic) {
        TopicServiceGrpc.newBlockingStub(cluster.channel(1))
                .withWaitForReady()
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setConfig(TopicConfig.newBuilder().setStream(StreamConfig.getDefaultInstance()))
                        .build());
        cluster.leaderOf(client, topic, 0);
    }

    private static void createConsumer(int node, String topic, long idleMs) {
        CreateQueueGroupRequest.Builder request =
                CreateQueueGroupRequest.newBuilder().setTopic(topic).setName(CONSUMER);
        request.getConfigBuilder().getStreamConsumerBuilder().setIdleMax(Durations.fromMillis(idleMs));
        QueueGroupServiceGrpc.newBlockingStub(cluster.channel(node))
                .withWaitForReady()
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .createQueueGroup(request.build());
    }

    private Channel channel(int node) throws Exception {
        return amqp.connect(cluster.amqpAddress(node)).createChannel();
    }

    private static void declare(Channel channel, String queue) throws IOException {
        channel.queueDeclare(queue, true, false, false, Map.of("x-expires", HOUR_MS));
    }

    private static Duration unusedFor(String queue) {
        return Duration.ofNanos(Durations.toNanos(ExchangeServiceGrpc.newBlockingStub(cluster.channel(1))
                .withWaitForReady()
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .getQueue(GetQueueRequest.newBuilder().setName(queue).build())
                .getQueue()
                .getCounts()
                .getUnusedFor()));
    }

    private static void awaitHibernated(String topic) {
        await(
                "hibernation",
                PATIENCE,
                () -> IntStream.rangeClosed(1, 3)
                        .allMatch(node -> cluster.replica(node, topic).isHibernated()));
    }

    private static void moveLeader(String topic, int to) {
        await("node " + to + " to lead", PATIENCE, () -> {
            for (int node = 1; node <= 3; node++) {
                cluster.replica(node, topic).activate().join();
                ReplicatedGroup group = cluster.replica(node, topic).group();
                if (node != to && group.isReadyLeader()) {
                    group.members().stream()
                            .filter(member -> member.nodeId() == to)
                            .forEach(member -> group.transferLeadership(member, Duration.ofSeconds(2))
                                    .exceptionally(triedAgain -> null)
                                    .join());
                }
            }
            return cluster.replica(to, topic).group().isReadyLeader();
        });
    }
}
