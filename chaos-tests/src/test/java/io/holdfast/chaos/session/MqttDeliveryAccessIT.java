package io.holdfast.chaos.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What permissions open to subscribers of MQTT, on one node. */
class MqttDeliveryAccessIT {
    private static final String PASSWORD = "a password for tests";
    private static final int NO_SUBSCRIPTION = 0x11;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int QUOTA_EXCEEDED = 0x97;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static Device publisher;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startSecured(1, List.of(RunningCluster.MQTT, "limits.subscriptions=1000"));
        client = cluster.connect();
        client.security().createUser("publisher", PASSWORD, List.of("administrator"));
        publisher = connect("publisher");
    }

    @AfterAll
    static void stop() throws IOException {
        publisher.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldLeaveOutTheParentOfATreeThatTheUserMayNotConsume() throws IOException {
        createUser("tree", "tree.>");
        publisher.publish(1, true, List.of("tree=retained", "tree/a=retained"));

        try (Device subscriber = connect("tree")) {
            assertThat(subscriber.subscribe("#", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(subscriber.subscribe("$share/g/other/#", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(subscriber.subscribe("tree/#", 1)).isEqualTo(1);
            assertThat(subscriber.take(1)).containsExactly("tree/a=retained");
            publisher.publish(0, "tree=live");
            publisher.publish(1, "tree=stored", "tree/a=stored");

            assertThat(subscriber.take(1)).containsExactly("tree/a=stored");
        }
    }

    @Test
    void shouldKeepTheParentOfASharedTreeForTheMembersThatMayConsumeIt() throws IOException {
        createUser("whole", "shared", "shared.>");
        createUser("below", "shared.>");
        try (Device whole = connect("whole")) {
            whole.subscribe("$share/g/shared/#", 1);
        }
        try (Device below = connect("below")) {
            assertThat(below.subscribe("$share/g/shared/#", 1)).isEqualTo(1);

            publisher.publish(1, "shared=1", "shared/a=2");

            assertThat(below.take(1)).containsExactly("shared/a=2");
            try (Device whole = connect("whole")) {
                assertThat(whole.take(1)).containsExactly("shared=1");
            }
        }
    }

    @Test
    void shouldShowOnlyThePermittedStatusOfTheNode() throws IOException {
        createUser("probe", "$SYS.broker.uptime");
        try (Device probe = connect("probe")) {
            assertThat(probe.subscribe(List.of("$SYS/#", "$SYS/broker/uptime"), 0, 0))
                    .containsExactly(NOT_AUTHORIZED, 0);

            assertThat(probe.next().toString()).matches("\\$SYS/broker/uptime=\\d+ seconds retained");
        }
    }

    @Test
    void shouldAnswerEachOfManyFiltersInOnePacket() throws IOException {
        createUser("many", "many.>");
        List<String> filters = IntStream.range(0, 1_000)
                .mapToObj(i -> (i == 1 ? "other/" : "many/") + i)
                .toList();
        List<Integer> granted = new ArrayList<>(Collections.nCopies(filters.size(), 1));
        granted.set(1, NOT_AUTHORIZED);
        try (Device subscriber = connect("many")) {
            assertThat(subscriber.subscribe(filters, 1, 0)).isEqualTo(granted);
            assertThat(subscriber.subscribe(List.of("many/last/#", "many/above"), 1, 0))
                    .containsExactly(1, QUOTA_EXCEEDED);
            assertThat(subscriber.unsubscribe(filters.subList(0, 3))).containsExactly(0, NO_SUBSCRIPTION, 0);

            publisher.publish(1, "many/0=gone", "many/3=1", "many/above=refused", "many/999=2", "many/last=3");

            assertThat(subscriber.take(3)).containsExactly("many/3=1", "many/999=2", "many/last=3");
        }
    }

    @Test
    void shouldNeedThePermissionOfATopicForItsName() throws IOException {
        client.topics().create("named", TopicConfig.builder().partitions(1).build());
        createUser("named", "named");

        try (Device subscriber = connect("named")) {
            assertThat(subscriber.subscribe("named", 1)).isEqualTo(NOT_AUTHORIZED);
            assertThat(subscriber.subscribe("$share/g/named", 1)).isEqualTo(NOT_AUTHORIZED);
            client.security().grant(List.of(new Permission("named", Action.CONSUME, ResourceType.TOPIC, "named")));
            assertThat(subscriber.subscribe("named", 1)).isEqualTo(1);
            publisher.publish(1, "named=1");

            assertThat(subscriber.next().qos()).isEqualTo(1);
        }
    }

    @Test
    void shouldSendNothingOfASubscriptionWhosePermissionIsGone() throws IOException {
        createUser("revoked", "revoked.a", "revoked.b");
        try (Device first = connect("revoked")) {
            first.subscribe("revoked/a", 1);
            first.subscribe("revoked/b", 1);
            publisher.publish(1, "revoked/a=unanswered");
            first.next();

            client.security().revoke(List.of(consuming("revoked", "revoked.a")));

            assertThat(first.ended()).isEqualTo(NOT_AUTHORIZED);
        }
        publisher.publish(1, "revoked/a=1", "revoked/b=2");

        try (Device second = connect("revoked")) {
            assertThat(second.take(1)).containsExactly("revoked/b=2");
        }
    }

    @Test
    void shouldContinueASubscriptionWhenItsPermissionReturns() throws IOException {
        createUser("regained", "regained.>");
        try (Device first = connect("regained")) {
            first.subscribe("regained/a", 1);
            first.subscribe("regained/b", 1);
            client.security().revoke(List.of(consuming("regained", "regained.>")));
            assertThat(first.ended()).isEqualTo(NOT_AUTHORIZED);
        }
        try (Device second = connect("regained")) {
            awaitSubscriptions("regained", 0);
            publisher.publish(1, "regained/a=forbidden");

            client.security().grant(List.of(consuming("regained", "regained.a")));

            awaitSubscriptions("regained", 1);
            publisher.publish(1, "regained/a=while connected");
            assertThat(second.take(1)).containsExactly("regained/a=while connected");
            second.leave();
        }
        client.security().grant(List.of(consuming("regained", "regained.b")));

        try (Device third = connect("regained")) {
            publisher.publish(1, "regained/b=after a resume");
            assertThat(third.take(1)).containsExactly("regained/b=after a resume");
        }
    }

    private static void awaitSubscriptions(String clientId, int count) {
        RunningCluster.await(
                count + " subscriptions",
                RunningCluster.PATIENCE,
                () -> client.sessions().describe(clientId).subscriptions().size() == count);
    }

    @Test
    void shouldNotRepeatARecordOfATopicWhosePermissionIsGone() throws IOException {
        client.topics().create("closed", TopicConfig.builder().partitions(1).build());
        createUser("closed", "closed", "closed.open");
        List<Permission> toTopic = List.of(new Permission("closed", Action.CONSUME, ResourceType.TOPIC, "closed"));
        client.security().grant(toTopic);
        try (Device first = connect("closed")) {
            first.subscribe("closed", 1);
            first.subscribe("closed/open", 1);
            publisher.publish(1, "closed=unanswered");
            first.next();

            client.security().revoke(toTopic);

            assertThat(first.ended()).isEqualTo(NOT_AUTHORIZED);
        }
        publisher.publish(1, "closed/open=1");

        try (Device second = connect("closed")) {
            assertThat(second.take(1)).containsExactly("closed/open=1");
        }
    }

    private static void createUser(String user, String... filters) {
        client.security().createUser(user, PASSWORD, List.of());
        client.security()
                .grant(Stream.of(filters).map(filter -> consuming(user, filter)).toList());
    }

    private static Permission consuming(String user, String filter) {
        return new Permission(user, Action.CONSUME, ResourceType.SUBJECT, filter);
    }

    private static Device connect(String user) throws IOException {
        return Device.logIn(cluster, Device.named(user, 3_600), user, PASSWORD).accepted();
    }
}
