package io.holdfast.chaos.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.HomeTopics;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.session.Device.Received;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.v1.DescribeSessionRequest;
import io.holdfast.v1.ListQueueGroupsRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SessionServiceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What subscribers of MQTT get, on three nodes. A last message shows that nothing else has come before it. Live messages may be lost between
 * nodes, so the tests that expect them mostly have both clients on one node.
 */
class MqttDeliveryIT {
    private static final int KEPT = 3_600;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT));
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldSendOneCopyWithTheHighestQosAndAllIds() throws IOException {
        createHome("copies", 1, 3, "copies.kept.>");
        try (Device publisher = connect(2, "copies-publisher", 0, 10);
                Device subscriber = connect(2, "copies", 0, 10)) {
            publisher.publish(1, "copies/kept/a=before", "copies/a=before");
            subscriber.subscribe(List.of("copies/+/a"), 1, 2);
            subscriber.subscribe(List.of("copies/a"), 2, 3);
            subscriber.subscribe(List.of("copies/#"), 0, 1);

            assertThat(passOn(publisher, 2, "copies/kept/a=1", subscriber)).isEqualTo("QoS 1 for [1, 2]");
            assertThat(passOn(publisher, 0, "copies/kept/a=2", subscriber)).isEqualTo("QoS 0 for [1, 2]");
            assertThat(passOn(publisher, 1, "copies/kept/b=3", subscriber)).isEqualTo("QoS 0 for [1]");
            assertThat(passOn(publisher, 2, "copies/a=4", subscriber)).isEqualTo("QoS 2 for [1, 3]");
            assertThat(passOn(publisher, 1, "copies=5", subscriber)).isEqualTo("QoS 0 for [1]");
            write("copies", List.of("copies/kept/a=6"));
            assertThat(subscriber.take(1)).containsExactly("copies/kept/a=6");
            subscriber.unsubscribe(List.of("copies/#"));
            publisher.publish(1, "copies/b=7", "copies/a=last");
            assertThat(subscriber.take(1)).containsExactly("copies/a=last");
        }
    }

    private static String passOn(Device publisher, int qos, String message, Device subscriber) throws IOException {
        publisher.publish(qos, message);
        Received received = subscriber.next();
        subscriber.acknowledge(received);
        assertThat(received.text()).isEqualTo(message);
        return "QoS " + received.qos() + " for " + received.ids();
    }

    @Test
    void shouldResumeThousandsOfSubscriptionsAndTheirRetainedMessagesAtAnotherNode() throws IOException {
        List<String> filters =
                IntStream.range(0, 3_000).mapToObj(i -> "thousands/" + i).toList();
        try (Device publisher = connect(3, "thousands-publisher", 0, 10)) {
            publisher.publish(1, true, List.of("thousands/200=a", "thousands/900=b", "thousands/2999=c"));
            try (Device first = connect(1, "thousands", KEPT, 1)) {
                assertThat(first.subscribe(filters, 1, 0)).hasSize(3_000).containsOnly(1);
                assertThat(first.unsubscribe(filters.subList(1_000, 2_500))).containsOnly(0);
                assertThat(first.take(1)).containsExactly("thousands/200=a");
                first.leave();
            }
            publisher.publish(1, "thousands/2000=unsubscribed", "thousands/2500=d");
        }

        assertThat(client.sessions().describe("thousands").subscriptions()).hasSize(1_500);
        try (Device second = connect(2, "thousands", KEPT, 1)) {
            assertThat(second.take(3)).containsExactly("thousands/900=b", "thousands/2999=c", "thousands/2500=d");
        }
    }

    @Test
    void shouldKeepTheOrderOfANameAcrossAllQos() throws IOException {
        List<String> values =
                IntStream.range(0, 36).mapToObj(i -> "mixed/a=" + i).toList();
        try (Device publisher = connect(1, "mixed-publisher", KEPT, 10);
                Device slow = connect(1, "mixed-slow", 0, 1);
                Device remote = connect(2, "mixed-remote", KEPT, 100);
                Device live = connect(3, "mixed-live", 0, 1)) {
            slow.subscribe("mixed/#", 1);
            remote.subscribe("mixed/#", 2);
            live.subscribe("mixed/#", 0);

            publisher.publishMixed(List.of(1, 0, 2, 0, 1, 2), values);

            assertThat(slow.take(values.size())).isEqualTo(values);
            assertThat(live.take(values.size())).isEqualTo(values);
            for (String value : values) {
                assertThat(remote.next().text()).isEqualTo(value);
            }
        }
    }

    @Test
    void shouldKeepTheOrderOfWaitingAndLiveMessagesAfterAnAbsence() throws IOException {
        try (Device publisher = connect(1, "absent-publisher", 0, 10)) {
            try (Device first = connect(2, "absent", KEPT, 1)) {
                first.subscribe("absent/#", 1);
                first.leave();
            }
            publisher.publish(1, "absent/a=1", "absent/a=2");
            try (Device second = connect(1, "absent", KEPT, 1)) {
                publisher.publishMixed(List.of(0, 1), List.of("absent/a=3", "absent/a=4"));

                assertThat(second.take(4)).containsExactly("absent/a=1", "absent/a=2", "absent/a=3", "absent/a=4");
            }
        }
    }

    @Test
    void shouldKeepTheOrderOfRetainedAndLiveMessages() throws IOException {
        try (Device publisher = connect(1, "shelf-publisher", 0, 10);
                Device subscriber = connect(1, "shelf", 0, 1)) {
            publisher.publish(1, true, List.of("shelf/a=old", "shelf/b=old"));
            subscriber.subscribe("shelf/#", 1);

            publisher.publishMixed(List.of(0, 1), List.of("shelf/b=new", "shelf/c=last"));

            List<String> got = new ArrayList<>();
            while (!got.contains("shelf/c=last")) {
                got.addAll(subscriber.take(1));
            }
            assertThat(got).endsWith("shelf/b=new", "shelf/c=last");
        }
    }

    @Test
    void shouldSendNoRetainedValueAheadOfTheOlderOnesOfItsPublisher() throws IOException {
        try (Device publisher = connect(1, "ahead-publisher", KEPT, 10);
                Device subscriber = connect(2, "ahead", 0, 10)) {
            // Each change of the QoS waits for a flush, so the last value is retained long before it is delivered.
            for (int i = 1; i <= 2; i++) {
                publisher.offer(i, "ahead/a=" + i + "0");
                publisher.publish(0, true, List.of("ahead/a=" + i + "1"));
            }
            subscriber.subscribe("ahead/#", 0);
            publisher.received();
            publisher.received();
            publisher.publish(0, "ahead/a=last");

            List<String> got = new ArrayList<>();
            while (!got.contains("ahead/a=last")) {
                got.addAll(subscriber.take(1));
            }
            assertThat(got).isSorted();
        }
    }

    @Test
    void shouldStoreWhatAClientLeavesUnacknowledgedOnEachConnection() throws IOException {
        try (Device subscriber = connect(2, "hasty", 0, 10)) {
            subscriber.subscribe("hasty", 1);
            for (int i = 1; i <= 3; i++) {
                try (Device publisher = connect(1, "hasty-publisher", 0, 10)) {
                    publisher.offer(1, "hasty=" + i);
                }
            }

            assertThat(subscriber.take(3)).containsExactly("hasty=1", "hasty=2", "hasty=3");
        }
    }

    @Test
    void shouldLeaveOutItsOwnMessagesIfAsked() throws IOException {
        try (Device own = connect(1, "local", 0, 10);
                Device other = connect(2, "local-other", 0, 10)) {
            own.subscribe("local/#", 1 | Device.NO_LOCAL);

            own.publish(0, "local/a=0");
            own.publish(1, "local/a=1");
            other.publish(1, "local/a=other");

            assertThat(own.take(1)).containsExactly("local/a=other");
        }
    }

    @Test
    void shouldContinueEachStepAtAnotherNode() throws IOException {
        Received unanswered;
        Received released;
        Received atLeastOnce;
        try (Device publisher = connect(3, "steps-publisher", 0, 10)) {
            try (Device first = connect(1, "steps", KEPT, 3)) {
                first.subscribe("steps/#", 2);
                publisher.publish(2, "steps/a=done", "steps/a=released", "steps/a=unanswered");
                first.take(1);
                released = first.next();
                unanswered = first.next();
                first.receive(released);
                publisher.publish(1, "steps/a=at least once");
                atLeastOnce = first.next();
            }
            publisher.publish(2, "steps/a=while away");
        }

        try (Device second = resume(2, "steps", 10)) {
            assertThat(second.isResumed).isTrue();
            assertThat(second.awaitRelease()).isEqualTo(released.packetId());
            assertRepeats(second.next(), unanswered);
            assertRepeats(second.next(), atLeastOnce);
            assertThat(second.take(1)).containsExactly("steps/a=while away");
        }
    }

    private static void assertRepeats(Received again, Received first) {
        assertThat(again)
                .returns(true, Received::isRepeated)
                .returns(first.text(), Received::text)
                .returns(first.qos(), Received::qos)
                .returns(first.packetId(), Received::packetId)
                .returns(first.retain(), Received::retain);
    }

    @Test
    void shouldCatchUpInOrderOverHomesAndPartitionsThatCameMeanwhile() throws IOException {
        try (Device first = connect(1, "away", KEPT, 50)) {
            first.subscribe("away/#", 1);
        }
        List<String> messages = IntStream.range(0, 3_000)
                .mapToObj(i -> "away/kept/" + i % 7 + "=" + i)
                .toList();
        createHome("away-home", 2, 1, "away.kept.>");
        write("away-home", messages.subList(0, 1_000));

        try (Device second = resume(2, "away", 50)) {
            List<String> got = new ArrayList<>(second.take(1_000));
            client.topics().update("away-home", config -> config.partitions(4));
            write("away-home", messages.subList(1_000, 3_000));
            got.addAll(second.take(2_000));

            assertThat(byTopic(got)).isEqualTo(byTopic(messages));
        }
    }

    @Test
    @Tag("slow")
    void shouldNotLetASubscriberThatFallsBehindDelayOthersOrLoseMessages() throws IOException {
        createHome("flood", 2, 3, "flood.>");
        List<String> messages = IntStream.range(0, 2_000)
                .mapToObj(i -> "flood/" + i % 5 + "=" + i + " ".repeat(12_000))
                .toList();
        try (Device fast = connect(2, "flood-fast", 0, 200);
                Device slow = connect(2, "flood-slow", KEPT, 20);
                Device other = connect(2, "flood-other", KEPT, 20)) {
            fast.subscribe("flood/#", 1);
            slow.subscribe("flood/+", 1);
            other.subscribe("flood/last", 2);

            write("flood", messages);

            assertThat(byTopic(fast.take(messages.size())).equals(byTopic(messages)))
                    .isTrue();
            assertThat(byTopic(slow.take(messages.size())).equals(byTopic(messages)))
                    .isTrue();
            write("flood", List.of("flood/last=1"));
            assertThat(other.take(1)).containsExactly("flood/last=1");
            assertThat(slow.take(1)).containsExactly("flood/last=1");
        }
        RunningCluster.await(
                "free memory", RunningCluster.PATIENCE, () -> cluster.metric(2, "holdfast_sessions_read_bytes") == 0);
    }

    @Test
    void shouldOutliveTheHomeOfItsSubjects() throws IOException {
        createHome("ending", 1, 1, "ending.>");
        try (Device publisher = connect(1, "ending-publisher", 0, 10)) {
            try (Device first = connect(1, "ending", KEPT, 10)) {
                first.subscribe("ending/+", 1);
                publisher.publish(1, "ending/a=unanswered");
                first.next();
                client.topics().delete("ending");
                createHome("ending-next", 1, 1, "ending.b");
                publisher.publish(1, "ending/b=1");
                assertThat(first.take(1)).containsExactly("ending/b=1");
            }
            publisher.publish(1, "ending/a=2");
        }

        try (Device second = resume(2, "ending", 10)) {
            assertThat(second.take(1)).containsExactly("ending/a=2");
        }
    }

    @Test
    void shouldContinueInATopicThatBecomesItsHomeAgain() throws IOException {
        createHome("again", 1, 1, "again.>");
        try (Device first = connect(1, "again", KEPT, 10)) {
            first.subscribe("again/+", 2);
            write("again", List.of("again/a=1"));
            assertThat(first.take(1)).containsExactly("again/a=1");
        }
        client.topics().update("again", config -> config.subjects("again-not.>"));
        resume(2, "again", 10).close();
        client.topics().update("again", config -> config.subjects("again.>"));
        HomeTopics.awaitMetadata(cluster, "again");
        write("again", List.of("again/a=2"));

        try (Device third = resume(3, "again", 10)) {
            assertThat(third.take(1)).containsExactly("again/a=2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheOrderOfNamesThatChangeTheirLog(boolean isAway) throws IOException {
        String name = "moving-" + isAway;
        String all = name + ".>";
        createHome(name + "-old", 1, 1);
        List<Runnable> moves = List.of(
                () -> {},
                () -> createHome(name + "-new", 2, 1, all),
                () -> client.topics().update(name + "-new", config -> config.partitions(3)),
                () -> list(name + "-new"),
                () -> list(name + "-old", all),
                () -> {
                    list(name + "-old");
                    list(name + "-new", all);
                });
        List<String> sent = new ArrayList<>();
        try (Device publisher = connect(3, name + "-publisher", 0, 10);
                Device first = connect(1, name, KEPT, 5)) {
            first.subscribe(name + "/+", 1);
            if (isAway) {
                first.leave();
            }
            for (Runnable move : moves) {
                move.run();
                List<String> messages = IntStream.range(sent.size(), sent.size() + 30)
                        .mapToObj(i -> name + "/" + i % 5 + "=" + i)
                        .toList();
                publisher.publish(1, false, messages);
                sent.addAll(messages);
            }

            try (Device reader = isAway ? resume(2, name, 5) : first) {
                assertThat(byTopic(reader.take(sent.size()))).isEqualTo(byTopic(sent));
            }
        }
    }

    @Test
    void shouldKeepWhatATopicHasStoredUnderItsNameUntilAnotherListedIt() throws IOException {
        createHome("named", 1, 1);
        try (Device publisher = connect(3, "named-publisher", 0, 10)) {
            try (Device first = connect(1, "named", KEPT, 5)) {
                first.subscribe("named", 1);
            }
            awaitAbsence(1, "named");
            publisher.publish(1, "named=1");
            createHome("named-next", 1, 1, "named");
            publisher.publish(1, "named=2", "named=3");
        }

        try (Device second = resume(2, "named", 5)) {
            assertThat(second.take(2)).containsExactly("named=1", "named=2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendWhatWaitsForASubscriptionThatIsLoweredToQos0(boolean reconnects) throws IOException {
        String name = "lowered-" + reconnects;
        try (Device publisher = connect(1, name + "-publisher", 0, 10);
                Device first = connect(1, name, KEPT, 1)) {
            first.subscribe(name, 1);
            publisher.publish(1, name + "=1", name + "=2");
            first.subscribe(name, 0);
            if (reconnects) {
                first.close();
            }
            try (Device reader = reconnects ? resume(1, name, 1) : first) {
                publisher.publish(1, name + "=3");

                assertThat(reader.take(1)).containsExactly(name + "=1");
                Received waiting = reader.next();
                assertThat(waiting).returns(name + "=2", Received::text).returns(1, Received::qos);
                reader.acknowledge(waiting);
                assertThat(reader.next()).returns(name + "=3", Received::text).returns(0, Received::qos);
            }
        }
    }

    private static void list(String topic, String... subjects) {
        client.topics().update(topic, config -> config.subjects(subjects));
        HomeTopics.awaitMetadata(cluster, topic);
    }

    private static Map<String, List<String>> byTopic(List<String> messages) {
        return messages.stream().collect(Collectors.groupingBy(text -> text.substring(0, text.indexOf('='))));
    }

    @Test
    void shouldGiveANewSubscriptionNothingOlderWhileItsSessionIsBehind() throws IOException {
        try (Device publisher = connect(3, "behind-publisher", 0, 10)) {
            try (Device first = connect(1, "behind", KEPT, 1)) {
                first.subscribe("behind/old", 1);
                publisher.publish(1, "behind/old=1", "behind/old=2", "behind/new=too early", "behind/old=3");
                first.subscribe("behind/new", 1);
                publisher.publish(1, "behind/new=4");
            }

            try (Device second = resume(2, "behind", 1)) {
                assertThat(second.take(4))
                        .containsExactly("behind/old=1", "behind/old=2", "behind/old=3", "behind/new=4");
            }
        }
    }

    @Test
    void shouldSendAllRetainedMessagesOverTwoConnectionsAndBeforeNewerOnes() throws IOException {
        List<String> retained =
                IntStream.range(100, 550).mapToObj(i -> "kept/" + i + "=old").toList();
        try (Device publisher = connect(3, "kept-publisher", 0, 10)) {
            publisher.publish(1, true, retained);
            List<String> got = new ArrayList<>();
            try (Device first = connect(1, "kept", KEPT, 5)) {
                first.subscribe("kept/#", 1);
                got.addAll(first.take(50));
                assertThat(first.next().retain()).isTrue();
                publisher.publish(1, "kept/549=new");
            }

            try (Device second = resume(2, "kept", 5)) {
                got.addAll(second.take(400));
                assertThat(got).isEqualTo(retained);
                assertThat(second.take(1)).containsExactly("kept/549=new");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSendOnceWhatIsRetainedDuringAnUnfinishedScan(boolean hasHome) throws IOException {
        String name = "valves-" + hasHome;
        List<String> commands = List.of(name + "/c=close", name + "/c=open");
        try (Device publisher = connect(3, name + "-publisher", KEPT, 10)) {
            publisher.publish(2, true, List.of(name + "/a=old", name + "/b=old"));
            try (Device first = connect(1, name, KEPT, 1)) {
                first.subscribe(name + "/+", 2);
                first.next();
            }
            if (hasHome) {
                createHome(name, 2, 1, name + ".>");
            }
            publisher.publish(2, true, commands);
            publisher.publish(2, name + "/c=last");
        }

        try (Device second = resume(2, name, 1)) {
            assertThat(second.take(5))
                    .containsExactly(
                            name + "/a=old", name + "/b=old", name + "/c=close", name + "/c=open", name + "/c=last");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotRepeatARetainedDeliveryWithTheMessageThatHasReplacedIt(int inFlight) throws IOException {
        String name = "replaced-" + inFlight;
        Received old;
        try (Device publisher = connect(3, name + "-publisher", KEPT, 10);
                Device first = connect(1, name, KEPT, inFlight)) {
            publisher.publish(2, true, List.of(name + "=old"));
            first.subscribe(name, 2);
            old = first.next();
            publisher.publish(2, true, List.of(name + "=new"));
            publisher.publish(2, name + "=last");
            if (inFlight == 2) {
                first.next();
            }
        }

        try (Device second = resume(2, name, 10)) {
            assertThat(second.awaitRelease()).isEqualTo(old.packetId());
            assertThat(second.take(2)).containsExactly(name + "=new", name + "=last");
        }
    }

    @Test
    void shouldGiveARepeatedSubscriptionOnlyTheRetainedMessagesThatDoNotWaitForIt() throws IOException {
        try (Device publisher = connect(3, "twice-publisher", KEPT, 10);
                Device subscriber = connect(1, "twice", KEPT, 1)) {
            subscriber.subscribe("twice/+", 2);
            publisher.publish(2, true, List.of("twice/a=sent", "twice/b=waiting"));
            Received sent = subscriber.next();

            subscriber.subscribe("twice/+", 2);
            subscriber.acknowledge(sent);
            publisher.publish(2, "twice/b=last");

            assertThat(subscriber.take(3)).containsExactly("twice/a=sent", "twice/b=waiting", "twice/b=last");
        }
    }

    @Test
    void shouldShareMessagesAndKeepThemForAnAbsentMember() throws IOException {
        String share = "$share/workers/jobs/#";
        try (Device publisher = connect(2, "jobs-publisher", 0, 10)) {
            try (Device first = connect(1, "jobs-1", KEPT, 1)) {
                assertThat(first.subscribe(share, 2)).isEqualTo(1);
                publisher.publish(1, "jobs/a=1");
                assertThat(first.next().text()).isEqualTo("jobs/a=1");
                try (Device second = connect(2, "jobs-2", 0, 1)) {
                    second.subscribe(share, 1);
                    publisher.publish(1, "jobs/a=2");
                    Received held = second.next();
                    assertThat(held.text()).isEqualTo("jobs/a=2");
                }
            }
            publisher.publish(1, "jobs/a=3");

            try (Device first = resume(2, "jobs-1", 1)) {
                assertThat(first.take(3)).containsExactlyInAnyOrder("jobs/a=1", "jobs/a=2", "jobs/a=3");
                publisher.publish(0, "jobs/a=live");
                assertThat(first.take(1)).containsExactly("jobs/a=live");
            }
        }
    }

    @Test
    void shouldShareWhatANewHomeHasStoredWhileAllMembersWereAbsent() throws IOException {
        String share = "$share/workers/later/+";
        try (Device absent = connect(1, "later-1", KEPT, 1)) {
            absent.subscribe(share, 1);
        }
        awaitAbsence(1, "later-1");
        createHome("later", 1, 1, "later.>");
        write("later", List.of("later/a=1"));
        list("later");

        try (Device other = connect(2, "later-2", 0, 1)) {
            other.subscribe(share, 1);

            assertThat(other.take(1)).containsExactly("later/a=1");
        }
    }

    @Test
    @Tag("slow")
    void shouldDeleteOnlyTheGroupsThatNoSessionUses() throws IOException {
        createHome("swept", 1, 3, "swept.>");
        try (Device gone = connect(1, "swept-gone", 0, 1);
                Device absent = connect(2, "swept-absent", KEPT, 1);
                Device present = connect(3, "swept-present", 0, 1)) {
            absent.subscribe("$share/absent/swept/a", 1);
            gone.subscribe("$share/gone/swept/a", 1);
            present.subscribe("$share/present/swept/a", 1);
            assertThat(groups("swept")).hasSize(3);
            absent.close();
            gone.close();

            RunningCluster.await(
                    "a deleted group",
                    RunningCluster.PATIENCE,
                    () -> groups("swept").size() < 3);

            assertThat(groups("swept")).containsExactly("absent-swept-a", "present-swept-a");
        }
    }

    /** Without prefix and hash. */
    private static List<String> groups(String topic) {
        return QueueGroupServiceGrpc.newBlockingStub(cluster.channel(3))
                .listQueueGroups(
                        ListQueueGroupsRequest.newBuilder().setTopic(topic).build())
                .getGroupsList()
                .stream()
                .map(group -> group.getName().split("\\.", -1)[1])
                .toList();
    }

    private static Device connect(int node, String clientId, int expirySeconds, int receiveMax) throws IOException {
        return new Device(cluster.mqttAddress(node), Device.named(clientId, expirySeconds, receiveMax)).accepted();
    }

    /** After the last connection has stored its progress. A takeover would wait only a moment for that. */
    private static Device resume(int node, String clientId, int receiveMax) throws IOException {
        awaitAbsence(node, clientId);
        return connect(node, clientId, KEPT, receiveMax);
    }

    private static void awaitAbsence(int node, String clientId) {
        DescribeSessionRequest request =
                DescribeSessionRequest.newBuilder().setClientId(clientId).build();
        RunningCluster.await(
                "the end of the connection",
                RunningCluster.PATIENCE,
                () -> SessionServiceGrpc.newBlockingStub(cluster.channel(node))
                                .describeSession(request)
                                .getSession()
                                .getNodeId()
                        == 0);
    }

    private static void createHome(String topic, int partitions, int replicas, String... subjects) {
        HomeTopics.create(cluster, client, topic, partitions, replicas, subjects);
    }

    /** With the Java client. */
    private static void write(String topic, List<String> messages) {
        try (Producer producer = client.newProducer()) {
            messages.stream()
                    .map(message -> message.split("=", 2))
                    .map(parts -> producer.send(ProducerRecord.of(topic, null, parts[1].getBytes(UTF_8))
                            .withSubject(parts[0].replace('/', '.'))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
