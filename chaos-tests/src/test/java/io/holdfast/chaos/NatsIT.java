package io.holdfast.chaos;

import static io.holdfast.chaos.NatsClients.next;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.JetStreamStatusException;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** NATS's Java client, with connections to different nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class NatsIT {
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    private final NatsClients nats = new NatsClients();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS));
        client = cluster.connect();
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        nats.close();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    private Connection connect(int node) throws Exception {
        return nats.connect(cluster.natsAddress(node));
    }

    private static byte[] bytes(Object text) {
        return text.toString().getBytes(UTF_8);
    }

    private static String text(Message message) {
        return new String(message.getData(), UTF_8);
    }

    /** Waits until the publisher's node knows the subscriptions. A flush waits only a second for a busy node. */
    private static void awaitKnown(Connection subscriber, Connection publisher) throws Exception {
        Subscription probe = subscriber.subscribe(subscriber.createInbox());
        subscriber.flush(PATIENCE);
        RunningCluster.await("the subscriptions to be known", PATIENCE, () -> {
            publisher.publish(probe.getSubject(), null);
            return probe.getPendingMessageCount() > 0;
        });
        probe.unsubscribe();
    }

    /** Returns when every node knows the topic. */
    private static void createHome(String topic, TopicConfig.Builder config) {
        client.topics()
                .create(
                        topic,
                        config.partitions(1).replicas(3).subjects(topic + ".>").build());
        cluster.leaderOf(client, topic, 0);
        for (int id = 1; id <= 3; id++) {
            cluster.awaitCaughtUp(client, id, topic, 0, 0, PATIENCE);
        }
    }

    @Test
    void shouldDeliverInOrderWithHeadersToEveryNode() throws Exception {
        Connection publisher = connect(1);
        List<Subscription> subscriptions = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            Connection subscriber = connect(node);
            subscriptions.add(subscriber.subscribe("news.*.>"));
            awaitKnown(subscriber, publisher);
        }
        Headers headers = new Headers().add("Tag", "a", "b").add("tag", "").add("Nats-Msg-Id", "first");
        byte[] large = new byte[(int) publisher.getMaxPayload()];
        new Random(1).nextBytes(large);

        publisher.publish("news.eu.sport", "answers", headers, bytes("goal"));
        publisher.publish("news.eu", bytes("no match"));
        publisher.publish("news.eu.film", large);
        IntStream.range(0, 2_000).forEach(i -> publisher.publish("news.us." + i, bytes(i)));

        for (Subscription subscription : subscriptions) {
            assertThat(next(subscription))
                    .extracting(Message::getSubject, Message::getReplyTo, Message::getHeaders, NatsIT::text)
                    .containsExactly("news.eu.sport", "answers", headers, "goal");
            assertThat(next(subscription).getData()).isEqualTo(large);
            for (int i = 0; i < 2_000; i++) {
                assertThat(text(next(subscription))).isEqualTo(Integer.toString(i));
            }
        }
    }

    @Test
    void shouldGiveEachMessageToOneMemberOfAGroupAndLetItDrain() throws Exception {
        Connection publisher = connect(1);
        Queue<String> got = new ConcurrentLinkedQueue<>();
        List<Connection> members = List.of(connect(2), connect(3));
        for (Connection member : members) {
            member.createDispatcher(message -> got.add(text(message))).subscribe("jobs", "workers");
            awaitKnown(member, publisher);
        }
        List<String> jobs = IntStream.range(0, 200).mapToObj(Integer::toString).toList();

        jobs.forEach(job -> publisher.publish("jobs", bytes(job)));

        RunningCluster.await("all jobs", PATIENCE, () -> got.size() >= jobs.size());
        for (Connection member : members) {
            assertThat(member.drain(PATIENCE).get()).isTrue();
        }
        assertThat(got).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldAnswerARequestOrSayThatNobodyDoes() throws Exception {
        Connection asking = nats.connect(cluster.natsAddress(1), Options.Builder::reportNoResponders);
        Connection service = connect(2);
        service.createDispatcher(request -> service.publish(request.getReplyTo(), bytes(text(request) + "!")))
                .subscribe("shout");
        awaitKnown(service, asking);

        assertThat(text(asking.request("shout", bytes("hello"), PATIENCE))).isEqualTo("hello!");
        assertThatThrownBy(() ->
                        asking.requestWithTimeout("nobody", null, PATIENCE).get())
                .cause()
                .isInstanceOf(JetStreamStatusException.class)
                .hasMessageContaining("503");
    }

    @Test
    void shouldStoreMessagesOfAHomeBeforeAFlushReturns() throws Exception {
        createHome("orders", TopicConfig.builder().dedupWindow(Duration.ofHours(1)));
        Connection publisher = connect(1);
        Headers id = new Headers().add("Nats-Msg-Id", "7");

        publisher.publish("orders.eu", id, bytes("a"));
        publisher.publish("orders.eu", id, bytes("a again"));
        publisher.publish("orders.us", bytes("b"));
        publisher.flush(PATIENCE);

        List<ReceivedRecord> records = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of("orders"))) {
            reader.forEach(records::add);
        }
        assertThat(records)
                .extracting(ReceivedRecord::subject, record -> new String(record.value(), UTF_8))
                .containsExactly(tuple("orders.eu", "a"), tuple("orders.us", "b"));
    }

    @Test
    void shouldReportAMessageThatIsNotStoredAndStayConnected() throws Exception {
        createHome("timed", TopicConfig.builder().timestampBeforeMax(Duration.ZERO));
        Connection publisher = connect(2);

        RunningCluster.await("a message to reach the leader after a millisecond", PATIENCE, () -> {
            IntStream.range(0, 100).forEach(i -> publisher.publish("timed.a", bytes(i)));
            return publisher.getStatistics().getErrs() > 0;
        });

        assertThat(nats.nextError())
                .startsWith("Permissions Violation for Publish to \"timed.a\": storing the message has failed");
        publisher.flush(PATIENCE);
        assertThat(publisher.getStatistics().getReconnects()).isZero();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldMoveToAnotherNodeWhenItsNodeStops() throws Exception {
        Queue<Events> events = new ConcurrentLinkedQueue<>();
        Connection moving = nats.connect(
                cluster.natsAddress(3), options -> options.connectionListener((from, event) -> events.add(event)));
        Subscription subscription = moving.subscribe("alerts");
        moving.flush(
                PATIENCE); // a socket that closes with unread bytes is reset, and the client can lose the last INFO
        RunningCluster.await(
                "the other nodes", PATIENCE, () -> moving.getServers().size() == 3);

        cluster.stop(3);

        RunningCluster.await("the client to move", PATIENCE, () -> events.contains(Events.RESUBSCRIBED));
        assertThat(events).contains(Events.LAME_DUCK);
        Connection publisher = connect(1);
        awaitKnown(moving, publisher);
        publisher.publish("alerts", bytes("still here"));
        assertThat(text(next(subscription))).isEqualTo("still here");
    }
}
