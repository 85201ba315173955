package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Credentials;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.PushConfig;
import io.holdfast.client.PushFormat;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Queue groups that push, on three nodes. */
@Tag("both-engines")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PushIT extends HealthyCluster {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final String topic = "pushed" + TOPICS.incrementAndGet();
    private Webhook hook;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(3, List.of("push.allowed-hosts=127.0.0.1", "partitions.hibernate-after=2s"));
    }

    @BeforeEach
    void listen() throws IOException {
        hook = new Webhook();
    }

    @AfterEach
    void delete() {
        client.topics().delete(topic);
        hook.close();
    }

    private static PushConfig to(String url) {
        return new PushConfig(url, PushFormat.RAW, null);
    }

    private QueueGroupConfig.Builder pushing() {
        return QueueGroupConfig.builder().push(to(hook.url("/in?token=secret"))).retryDelay(Duration.ZERO);
    }

    private void create(int partitions, QueueGroupConfig.Builder config) {
        client.topics().create(topic, partitions, 3);
        client.queueGroups().create(topic, "g", config.build());
    }

    /** The values are the numbers, and the keys their last digits. */
    private void publish(int from, int until) {
        try (Producer producer = client.newProducer()) {
            IntStream.range(from, until)
                    .forEach(i -> producer.send(ProducerRecord.of(
                            topic,
                            new byte[] {(byte) (i % 10)},
                            String.valueOf(i).getBytes(UTF_8))));
        }
    }

    private void awaitSettled(String group, long records) {
        await(
                records + " settled records",
                PATIENCE,
                () -> client.queueGroups().describe(topic, group).partitions().stream()
                                .mapToLong(one -> one.floor())
                                .sum()
                        == records);
    }

    @Test
    void shouldBackOffAndGiveTheReasonToTheDeadLetter() {
        hook.status = post -> 503;
        create(1, pushing().failuresMax(4));
        publish(0, 1);

        DeadLetters letters = client.deadLetters(topic, "g");
        await("the dead letter", PATIENCE, () -> letters.list().size() == 1);
        assertThat(letters.list().get(0).header("reason")).isEqualTo("push: HTTP status 503");
        assertThat(hook.posts).hasSize(4).allMatch(post -> post.target().equals("/in?token=secret"));
        assertThat(Duration.ofNanos(
                        hook.posts.get(3).nanos() - hook.posts.get(0).nanos()))
                .isGreaterThan(Duration.ofMillis(500));

        hook.status = post -> 200;
        letters.redrive(letters.list());
        await("the redriven record", PATIENCE, () -> hook.posts.size() == 5);
    }

    @Test
    void shouldExplainATimeout() {
        hook.status = post -> Webhook.SILENCE;
        create(1, pushing().lease(Duration.ofMillis(200)).retryDelay(Duration.ofHours(1)));
        publish(0, 1);

        await(
                "the reason",
                PATIENCE,
                () -> client.queueGroups()
                        .explain(TopicPartition.of(topic, 0), 0, "g")
                        .lastFailure()
                        .equals("push: no response within 200 ms"));
    }

    @Test
    void shouldGetPastRecordsThatAlwaysFail() {
        hook.status = post -> Integer.parseInt(post.body()) < 8 ? 400 : 200;
        create(1, pushing().unlimitedFailures(true));
        publish(0, 100);

        hook.await("99");
    }

    @Test
    void shouldServeOthersWhileAnEndpointHangsAndLeaveItForANewOne() {
        hook.status = post -> post.target().startsWith("/in") ? Webhook.SILENCE : 200;
        create(1, pushing().lease(Duration.ofHours(1)));
        publish(0, 200);
        await("the first requests", PATIENCE, () -> hook.posts.size() >= 4);

        client.queueGroups()
                .create(topic, "other", pushing().push(to(hook.url("/other"))).build());
        awaitSettled("other", 200);
        assertThat(hook.posts)
                .filteredOn(post -> post.target().startsWith("/in"))
                .hasSizeBetween(4, 3 * 4);

        client.queueGroups().update(topic, "g", config -> config.push(to(hook.url("/new"))));
        awaitSettled("g", 200);
    }

    @Test
    void shouldSendNothingWhilePausedOrAfterTheSettingIsRemoved() {
        create(1, pushing());
        client.queueGroups()
                .create(
                        topic,
                        "witness",
                        pushing().push(to(hook.url("/witness"))).build());
        publish(0, 1);
        awaitSettled("g", 1);

        client.queueGroups().update(topic, "g", config -> config.paused(true));
        publish(1, 2);
        awaitSettled("witness", 2);
        assertThat(hook.posts)
                .filteredOn(post -> post.target().startsWith("/in"))
                .hasSize(1);

        client.queueGroups().update(topic, "g", config -> config.paused(false));
        awaitSettled("g", 2);

        client.queueGroups().update(topic, "g", config -> config.push(null));
        publish(2, 3);
        awaitSettled("witness", 3);
        assertThat(client.queueLeases(topic, "g", "m").poll(1, PATIENCE, null)).hasSize(1);
        assertThat(hook.posts)
                .filteredOn(post -> post.target().startsWith("/in"))
                .hasSize(2);
    }

    @Test
    @OnlyOnRatis
    void shouldLetAPartitionHibernateAndPushItsNextRecord() {
        create(1, pushing());
        publish(0, 1);
        hook.await("0");
        await(
                "hibernation",
                PATIENCE,
                () -> IntStream.rangeClosed(1, 3)
                        .allMatch(node ->
                                cluster.replicas(client, node, topic).get(0).role() == ReplicaRole.HIBERNATED));

        publish(1, 2);

        hook.await("1");
    }

    @Test
    void shouldRefuseAHostThatIsNotListed() {
        create(1, pushing());
        PushConfig unlisted = to(hook.url("/?token=secret").replace("127.0.0.1", "localhost"));

        assertThatThrownBy(() -> client.queueGroups()
                        .create(topic, "new", pushing().push(unlisted).build()))
                .hasMessageContainingAll("add localhost:", "push.allowed-hosts")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> client.queueGroups().update(topic, "g", config -> config.push(unlisted)))
                .hasMessageContaining("push.allowed-hosts");
    }

    @Test
    void shouldNeedThePermissionsOfAMember() {
        create(1, QueueGroupConfig.builder());
        String password = "correct horse battery";
        client.security().createUser("eve", password, List.of());
        client.security()
                .grant(List.of(
                        new Permission("eve", Action.CONSUME, Permission.ResourceType.TOPIC, topic),
                        new Permission("eve", Action.ALTER, Permission.ResourceType.GROUP, "g")));

        try (HoldfastClient eve = cluster.connect(cluster.certificates(), Credentials.password("eve", password))) {
            eve.queueGroups().update(topic, "g", pushing().push(null).build());
            assertThatThrownBy(
                            () -> eve.queueGroups().update(topic, "g", pushing().build()))
                    .hasMessageContainingAll("consume", "group");

            client.security().grant(List.of(new Permission("eve", Action.CONSUME, Permission.ResourceType.GROUP, "g")));
            eve.queueGroups().update(topic, "g", pushing().build());
        }
    }

    @Test
    void shouldShowTheEndpointOnlyToThoseWhoMayChangeIt() {
        create(1, pushing());
        String password = "correct horse battery";
        client.security().createUser("dashboard", password, List.of());
        client.security()
                .grant(List.of(
                        new Permission("dashboard", Action.CONSUME, Permission.ResourceType.TOPIC, topic),
                        new Permission("dashboard", Action.DESCRIBE, Permission.ResourceType.GROUP, "g")));

        try (HoldfastClient own =
                cluster.connect(cluster.certificates(), Credentials.password("dashboard", password))) {
            QueueGroupConfig seen = own.queueGroups().get(topic, "g").config();
            assertThat(seen.push().endpoint()).isEqualTo(hook.url("/<hidden>"));
            assertThat(own.queueGroups().list()).map(group -> group.config()).containsExactly(seen);
            assertThatThrownBy(() -> client.queueGroups().update(topic, "g", seen))
                    .hasMessageContaining("the whole URL");

            client.security()
                    .grant(List.of(new Permission("dashboard", Action.ALTER, Permission.ResourceType.GROUP, "g")));
            assertThat(own.queueGroups().get(topic, "g").config().push().endpoint())
                    .isEqualTo(hook.url("/in?token=secret"));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepTheOrderOfKeysThroughFailuresAndANewLeader() {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        hook.status = post -> {
            boolean isFirst = seen.add(post.body());
            if (isFirst && post.body().equals("50")) {
                return Webhook.SILENCE;
            }
            return isFirst && Integer.parseInt(post.body()) % 13 == 0 ? 500 : 200;
        };
        create(1, pushing().order(QueueOrder.KEYED));
        publish(0, 100);
        hook.await("50");

        cluster.stop(cluster.leaderOf(client, topic, 0));
        publish(100, 200);

        awaitSettled("g", 200);
        List<Integer> sent =
                hook.posts.stream().map(post -> Integer.valueOf(post.body())).toList();
        assertThat(seen).hasSize(200);
        assertThat(sent).containsSubsequence(50, 50, 60).containsSubsequence(13, 13, 23);
        IntStream.range(0, 10)
                .forEach(key -> assertThat(
                                sent.stream().filter(i -> i % 10 == key).toList())
                        .isSorted());
    }
}
