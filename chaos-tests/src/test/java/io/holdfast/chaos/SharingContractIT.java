package io.holdfast.chaos;

import static io.holdfast.chaos.CompetingConsumer.AMQP;
import static io.holdfast.chaos.CompetingConsumer.AMQP10;
import static io.holdfast.chaos.CompetingConsumer.GRPC;
import static io.holdfast.chaos.CompetingConsumer.JETSTREAM;
import static io.holdfast.chaos.CompetingConsumer.MQTT;
import static io.holdfast.chaos.CompetingConsumer.NSQ;
import static io.holdfast.chaos.CompetingConsumer.OPENWIRE;
import static io.holdfast.chaos.CompetingConsumer.STOMP;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.CompetingConsumer.Job;
import io.holdfast.chaos.CompetingConsumer.Terms;
import io.holdfast.chaos.CompetingConsumer.Worker;
import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.Session;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What competing consumers can rely on, in every protocol and both kinds of queue. A protocol is left out only where it lacks the feature. */
class SharingContractIT extends HealthyCluster {
    private static final Set<CompetingConsumer> OF_BOTH_KINDS = EnumSet.of(AMQP, STOMP, OPENWIRE, AMQP10);
    private static final AmqpClients CLIENTS = new AmqpClients();
    private static Channel publisher;

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.startWith(
                1,
                List.of(
                        RunningCluster.AMQP,
                        RunningCluster.STOMP,
                        RunningCluster.OPENWIRE,
                        RunningCluster.NSQ,
                        RunningCluster.KAFKA,
                        RunningCluster.MQTT,
                        RunningCluster.NATS));
        client = cluster.connect();
        publisher = CLIENTS.connect(cluster.amqpAddress(1)).createChannel();
        publisher.confirmSelect();
    }

    @AfterAll
    static void disconnect() {
        CLIENTS.close();
    }

    private static Stream<WorkQueue> queuesOf(Set<CompetingConsumer> protocols) {
        return protocols.stream()
                .flatMap(protocol -> Stream.of(WorkQueue.Kind.values())
                        .filter(kind -> kind == WorkQueue.Kind.LOGGED || OF_BOTH_KINDS.contains(protocol))
                        .map(kind -> new WorkQueue(cluster, client, publisher, protocol, kind)));
    }

    static Stream<WorkQueue> all() {
        return queuesOf(EnumSet.allOf(CompetingConsumer.class));
    }

    /** The node knows their room when it confirms the subscription. */
    static Stream<WorkQueue> withPrefetch() {
        return queuesOf(EnumSet.of(AMQP, STOMP, OPENWIRE, MQTT));
    }

    static Stream<WorkQueue> withExpiry() {
        return queuesOf(EnumSet.complementOf(EnumSet.of(JETSTREAM)));
    }

    static Stream<WorkQueue> withPriorities() {
        return queuesOf(EnumSet.complementOf(EnumSet.of(MQTT, JETSTREAM)));
    }

    static Stream<WorkQueue> withSelectors() {
        return queuesOf(EnumSet.of(STOMP, OPENWIRE, AMQP10, GRPC));
    }

    static Stream<WorkQueue> withGroups() {
        return queuesOf(EnumSet.of(AMQP, STOMP, OPENWIRE, AMQP10, NSQ));
    }

    static Stream<WorkQueue> withExclusiveConsumers() {
        return queuesOf(EnumSet.of(STOMP, OPENWIRE));
    }

    private static BasicProperties.Builder with(String header, Object value) {
        return new BasicProperties.Builder().headers(Map.of(header, value));
    }

    private static BasicProperties.Builder group(String name) {
        return with("JMSXGroupID", name);
    }

    /** Takes a message and returns it. The result is the worker that continues. */
    private static Worker returnNext(WorkQueue queue, Worker worker) throws Throwable {
        Executable nack = worker.next().nack();
        if (nack != null) {
            nack.execute();
            return worker;
        }
        queue.leave(worker);
        queue.awaitNoneHeld();
        return queue.join();
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldGiveWorkToTheFreeConsumer(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        Worker busy = queue.join();
        queue.send("long");
        assertThat(busy.next().text()).isEqualTo("long");
        Worker free = queue.join();

        queue.send("a", "b", "c");

        assertThat(free.finish(3)).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @MethodSource("all")
    void shouldPutAReturnedMessageBackInItsPlace(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        queue.send("a", "b", "c");

        Worker worker = returnNext(queue, queue.join());

        assertThat(worker.finish(3)).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @MethodSource("withPrefetch")
    void shouldLetWaitingConsumersTakeTurns(WorkQueue queue) throws Exception {
        queue.declare(Map.of());
        Worker one = queue.join(Terms.room(100));
        Worker other = queue.join(Terms.room(100));

        queue.send(JmsServers.numbered(6));

        assertThat(List.of(one.next(), other.next())).map(Job::text).containsExactlyInAnyOrder("0", "1");
    }

    @ParameterizedTest
    @MethodSource("withExpiry")
    void shouldDeliverNoExpiredMessage(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        queue.send("a");
        queue.send(new BasicProperties.Builder().expiration("0"), "expired");
        queue.send(new BasicProperties.Builder().expiration("3600000"), "b");

        assertThat(queue.join().finish(2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @MethodSource("withPriorities")
    void shouldDeliverByPriorityAlsoAfterAReturn(WorkQueue queue) throws Throwable {
        queue.declare(Map.of("x-max-priority", 100));
        queue.send("none");
        for (int priority : List.of(1, 100, 50, 255)) {
            queue.send(new BasicProperties.Builder().priority(priority), "p" + priority);
        }

        Worker worker = returnNext(queue, queue.join());

        assertThat(worker.finish(5)).containsExactly("p100", "p255", "p50", "p1", "none");
    }

    @ParameterizedTest
    @MethodSource("withSelectors")
    void shouldSelectByPriorityFromTheWholeBacklogAndLeaveTheRest(WorkQueue queue) throws Throwable {
        queue.declare(Map.of("x-max-priority", 9));
        queue.send(with("colour", "blue").priority(9), "blue");
        queue.send(with("colour", "red"), JmsServers.numbered(150));
        queue.send(with("colour", "red").priority(9).expiration("0"), "expired");
        queue.send(with("colour", "red").priority(5), "urgent");

        assertThat(queue.join(new Terms(1, "colour = 'red'", false)).finish(2)).containsExactly("urgent", "0");
        assertThat(queue.join().finish(1)).containsExactly("blue");
    }

    @ParameterizedTest
    @MethodSource("withGroups")
    void shouldGiveNewGroupsToTheFreeConsumerAndKeepTheOthersWhereTheyAre(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        Worker busy = queue.join();
        queue.send(group("long"), "first", "second", "third");
        Job first = busy.next();
        Worker free = queue.join();

        for (String name : JmsServers.numbered(8)) {
            queue.send(group(name), name);
        }

        assertThat(free.finish(8)).containsExactly(JmsServers.numbered(8));
        first.ack().execute();
        assertThat(busy.next().text()).isEqualTo("second");
        queue.leave(busy);
        assertThat(free.finish(2)).containsExactly("second", "third");
    }

    @ParameterizedTest
    @MethodSource("withGroups")
    void shouldFreeAGroupOnlyWhenItIsClosed(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        Worker owner = queue.join();
        queue.send(group("open"), "a");
        queue.send(new BasicProperties.Builder().headers(Map.of("JMSXGroupID", "closed", "JMSXGroupSeq", -1)), "b");
        queue.send("long");
        owner.finish(2);
        owner.next();

        queue.send(group("open"), "waits");
        queue.send(group("closed"), "moves");

        assertThat(queue.join().finish(1)).containsExactly("moves");
    }

    @ParameterizedTest
    @MethodSource("withExclusiveConsumers")
    void shouldServeOnlyTheOldestExclusiveConsumerAndHandOverInOrder(WorkQueue queue) throws Throwable {
        queue.declare(Map.of());
        Worker plain = queue.join(Terms.room(10));
        Worker first = queue.join(new Terms(2, "", true));
        Worker second = queue.join(new Terms(2, "", true));

        queue.send("a", "b", "c", "d", "e", "f");

        assertThat(first.finish(2)).containsExactly("a", "b");
        first.next();
        queue.leave(first);
        assertThat(second.finish(1)).containsExactly("c");
        second.next();
        queue.leave(second);
        assertThat(plain.finish(3)).containsExactly("d", "e", "f");
    }

    @ParameterizedTest
    @EnumSource
    void shouldSendAWaitingMessageBeforeAJmsConsumerIsCreated(WorkQueue.Kind kind) throws Exception {
        var factory = JmsLibrary.OPENWIRE.factory(cluster.openWireAddress(1) + "?jms.alwaysSessionAsync=false");
        try (WorkQueue queue = new WorkQueue(cluster, client, publisher, OPENWIRE, kind);
                var connection = factory.createConnection()) {
            queue.declare(Map.of());
            connection.start();
            Session session = connection.createSession();
            for (BasicProperties.Builder properties : List.of(with("plain", 1), group("g"))) {
                queue.send(properties, "waiting");

                try (var consumer = session.createConsumer(session.createQueue(queue.name))) {
                    assertThat(consumer.receiveNoWait()).isNotNull();
                }
            }
        }
    }
}
