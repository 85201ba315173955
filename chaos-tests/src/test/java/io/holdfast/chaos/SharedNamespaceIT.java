package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.rabbitmq.client.Channel;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.DeadLetterExchange;
import io.holdfast.client.DeadLetterFilter;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.record.DeadLetterTopics;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.RecordServiceGrpc;
import io.nats.client.impl.Headers;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users who share the namespace "/", {@code amq.topic} and the generated names of queues. Each has its own subjects and other names. */
class SharedNamespaceIT extends TenantConnections {
    private static int users;

    private final String ann = newUser();
    private final String bob = newUser();

    private static String newUser() {
        String user = "user" + ++users;
        client.security().createUser(user, PASSWORD, List.of());
        List<Permission> all =
                new ArrayList<>(List.of(onSubjects(user, Action.PUBLISH), onSubjects(user, Action.CONSUME)));
        for (Action action : List.of(Action.CREATE, Action.PUBLISH, Action.CONSUME, Action.DELETE)) {
            Stream.of("amq.gen-*", "stomp-subscription*", "jms-*", "common-*", user + "-*")
                    .forEach(name -> all.add(new Permission(user, action, ResourceType.TOPIC, name)));
            Stream.of("/amq.*", "/" + user + "-*")
                    .forEach(name -> all.add(new Permission(user, action, ResourceType.EXCHANGE, name)));
            all.add(new Permission(user, action, ResourceType.GROUP, "declared"));
        }
        client.security().grant(all);
        return user;
    }

    private static Permission onSubjects(String user, Action action) {
        return new Permission(user, action, ResourceType.SUBJECT, user + ".>");
    }

    private static List<String> queuesOf(String user) {
        try (HoldfastClient own = connect(user)) {
            return own.exchanges().queues("/").stream()
                    .map(queue -> queue.declaration().name())
                    .toList();
        }
    }

    @Test
    void shouldCheckKeysThatAreNoSubjects() throws Exception {
        Channel own = amqp(ann, "/");
        Channel other = amqp(bob, "/");
        String ownQueue = own.queueDeclare().getQueue();
        String otherQueue = other.queueDeclare().getQueue();
        for (String end : List.of(".a b", "..", ".>", ".a\n", ".a\0", ".a".repeat(40), "." + " ".repeat(200))) {
            String key = ann + end;
            own.queueBind(ownQueue, "amq.topic", key);

            assertDenied(
                    other,
                    List.of(
                            on -> publish(on, "amq.topic", key, Map.of(), ""),
                            on -> publish(on, "amq.topic", bob + ".a", Map.of("CC", List.of(key)), ""),
                            on -> publish(on, "amq.topic", bob + ".a", Map.of("BCC", List.of(key)), ""),
                            on -> on.queueBind(otherQueue, "amq.topic", "*" + end),
                            on -> on.queueBind(otherQueue, "amq.topic", key + ".#")));
            publish(own, "amq.topic", key, Map.of(), "own");

            assertThat(own.basicGet(ownQueue, true).getBody()).asString(UTF_8).isEqualTo("own");
        }
        assertDenied(
                other,
                List.of(
                        on -> publish(on, "amq.topic", "", Map.of(), ""),
                        on -> on.queueBind(otherQueue, "amq.topic", "")));
    }

    @Test
    void shouldCheckEachIndirectWayToSubscribers() throws Exception {
        Channel other = amqp(bob, "/");
        other.exchangeDeclare(bob + "-x", "topic");
        assertDenied(
                other,
                List.of(
                        on -> on.exchangeBind("amq.topic", bob + "-x", bob + ".#"),
                        on -> on.exchangeDeclare(
                                bob + "-y", "direct", false, false, Map.of("alternate-exchange", "amq.topic")),
                        on -> on.queueDeclare("", false, true, true, Map.of("x-dead-letter-exchange", "amq.topic")),
                        on -> on.queueDeclare("", false, true, true, expiringTo(ann + ".a"))));

        client.security().createUser("boss", PASSWORD, List.of("administrator"));
        amqp("boss", "/").exchangeBind("amq.topic", "amq.fanout", "");
        StompWire subscriber = stomp(ann, "/");
        subscriber.confirmed("SUBSCRIBE", "", "id:1", "destination:/topic/" + ann + ".a");
        publish(other, "amq.fanout", ann + ".a", Map.of(), "forged");
        publish(amqp(ann, "/"), "amq.fanout", ann + ".a", Map.of(), "own");

        assertThat(subscriber.next().body()).isEqualTo("own");
    }

    private static Map<String, Object> expiringTo(String key) {
        return Map.of("x-message-ttl", 1, "x-dead-letter-exchange", "amq.topic", "x-dead-letter-routing-key", key);
    }

    @Test
    void shouldSendDeadLettersToTheSubjectsOfTheOwner() throws Exception {
        MqttDialogue device =
                mqtt(ann, "").send("82 0001 [ ] '" + ann + "/dead 01").expect("90 0001 [ ] 01");
        Channel own = amqp(ann, "/");
        own.queueDeclare(ann + "-q", true, false, false, expiringTo(ann + ".dead"));

        publish(own, "", ann + "-q", Map.of(), "expired");

        assertThat(device.next()).endsWith(MqttDialogue.hex("=expired"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"durable:true", "activemq.subscriptionName:mail", "exclusive:false"})
    void shouldKeepAGeneratedQueueForItsOwner(String kind) throws Exception {
        String[] subscription = {"id:1", "destination:/exchange/amq.direct/" + ann, kind};
        List<String> ofNobody = queuesOf(ann);
        stomp(ann, "/").confirmed("SUBSCRIBE", "", subscription);
        String queue = queuesOf(ann).stream()
                .filter(name -> !ofNobody.contains(name))
                .findAny()
                .orElseThrow();
        Channel other = amqp(bob, "/");

        assertThat(queuesOf(bob)).doesNotContain(queue);
        assertDenied(
                other,
                List.of(
                        on -> on.basicGet(queue, true),
                        on -> on.queuePurge(queue),
                        on -> on.queueDelete(queue),
                        on -> on.queueBind(queue, "amq.direct", bob),
                        on -> on.queueUnbind(queue, "amq.direct", ann)));
        if (queue.startsWith("amq.gen-")) {
            publish(other, "", queue, Map.of(), "a reply");
        } else {
            assertDenied(other, List.of(on -> publish(on, "", queue, Map.of(), "")));
            assertDenied(stomp(bob, "/"), "SUBSCRIBE", subscription);
            try (HoldfastClient user = connect(bob)) {
                assertThatThrownBy(() -> user.topics().delete(DeclaredNames.topic("/", queue)))
                        .hasMessageContaining("belongs to another user");
            }
        }
        stomp(ann, "/").confirmed("SUBSCRIBE", "", "id:1", "destination:/amq/queue/" + queue);
    }

    @Test
    void shouldKeepOthersFromPublishingToASubscriptionWhoseNameIsTooLongForATopic() throws Exception {
        String queue = "jms-subscription:" + ann + "é".repeat(100);
        amqp(ann, "/").queueDeclare(queue, false, true, false, null);

        assertDenied(amqp(bob, "/"), List.of(on -> publish(on, "", queue, Map.of(), "forged")));
    }

    @Test
    void shouldNotDeliverTheDeadLettersOfAnotherUserThroughAPrefix() throws Exception {
        String queue = "jms-subscription:" + ann;
        String letters = DeadLetterTopics.name(DeclaredNames.topic("/", queue), DeclaredNames.GROUP);
        Channel own = amqp(ann, "/");
        own.queueDeclare(queue, true, false, false, null);
        publish(own, "", queue, Map.of(), "private");
        own.basicReject(own.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        RunningCluster.await(
                "the topic of dead letters",
                RunningCluster.PATIENCE,
                () -> client.topics().list().stream()
                        .anyMatch(topic -> topic.name().equals(letters)));
        client.consumerGroups().create("declared", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("declared", List.of(new SeekTarget(letters, null, Position.earliest(), "")));

        var stream = RecordServiceGrpc.newBlockingV2Stub(
                        keep(new TenantGrpcCalls(cluster, Map.of())).as(bob))
                .withDeadlineAfter(RunningCluster.PATIENCE)
                .consume();
        stream.write(ConsumeRequest.newBuilder()
                .setOpen(ConsumeOpen.newBuilder().setGroup("declared").addTopics(letters + "*"))
                .build());

        assertThatThrownBy(() -> {
                    while (true) {
                        assertThat(stream.read().getRecordsList()).isEmpty();
                    }
                })
                .hasMessageContaining("PERMISSION_DENIED")
                .hasMessageNotContaining(queue);
    }

    @Test
    void shouldKeepOthersFromWhatADeletedSubscriptionHasLeft() throws Exception {
        String queue = "jms-subscription:" + ann + ":left";
        String topic = DeclaredNames.topic("/", queue);
        Channel own = amqp(ann, "/");
        own.queueDeclare(queue, true, false, false, null);
        publish(own, "", queue, Map.of(), "private");
        own.basicReject(own.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        try (HoldfastClient owner = connect(ann);
                HoldfastClient other = connect(bob)) {
            RunningCluster.await(
                    "the dead letter",
                    RunningCluster.PATIENCE,
                    () -> owner.deadLetters(topic, "declared").list().size() == 1);
            var letters = other.deadLetters(topic, "declared");

            client.queueGroups().delete(topic, "declared");
            assertThatThrownBy(() -> letters.stream(DeadLetterFilter.ALL).toList())
                    .hasMessageContaining("another user");
            assertThatThrownBy(() -> other.topics().delete(topic)).hasMessageContaining("another user");

            client.topics().delete(topic);
            amqp(bob, "/").queueDeclare(queue, true, false, false, null);
            assertThatThrownBy(() -> letters.stream(DeadLetterFilter.ALL).toList())
                    .hasMessageContaining("exact name");

            client.security()
                    .grant(List.of(new Permission(bob, Action.CONSUME, ResourceType.TOPIC, letters.topicName())));
            assertThat(letters.list()).hasSize(1);
        }
    }

    /** The management API, HTTP and the command line make the same calls. */
    private void assertHiddenFromBob(String queue) {
        assertThat(queuesOf(bob)).doesNotContain(queue);
        try (HoldfastClient other = connect(bob)) {
            assertThat(other.exchanges().bindings("/"))
                    .noneMatch(binding -> binding.destination().equals(queue));
            assertThatThrownBy(() -> other.exchanges().purgeQueue("/", queue))
                    .hasMessageContaining("belongs to another user");
            assertThatThrownBy(() -> other.exchanges().deleteQueue("/", queue, false, false))
                    .hasMessageContaining("belongs to another user");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void shouldKeepAnExclusiveQueueOfAnyNameForItsOwner(int escapedLetters) throws Exception {
        String queue = "common-" + ann + "é".repeat(escapedLetters);
        Channel own = amqp(ann, "/");
        own.queueDeclare(queue, false, true, false, null);
        own.queueBind(queue, "amq.direct", ann);

        publish(amqp(bob, "/"), "", queue, Map.of(), "a reply");

        assertHiddenFromBob(queue);
        assertThat(AmqpClients.errorOf(() -> amqp(bob, "/").queueDeclare(queue, false, true, false, null)))
                .startsWith("405");
        assertThat(AmqpClients.errorOf(() -> amqp(bob, "/").basicGet(queue, true)))
                .startsWith("405");
        assertThat(own.basicGet(queue, true).getBody()).asString(UTF_8).isEqualTo("a reply");
    }

    @Test
    void shouldGiveTheOwnerOfAQueueNeitherTheTopicNorTheKeyWithItsName() throws Exception {
        String name = "common-" + ann;
        client.topics().create(name, 1, 1);
        amqp(bob, "/").queueDeclare(name, false, true, false, Map.of("holdfast-purpose", "TEMPORARY_TOPIC"));
        Channel own = amqp(ann, "/");
        String queue = own.queueDeclare().getQueue();

        own.queueBind(queue, "amq.direct", name);
        publish(own, "amq.direct", name, Map.of(), "x");

        assertThat(own.basicGet(queue, true)).isNotNull();
        try (HoldfastClient user = connect(ann)) {
            user.topics().delete(name);
        }
    }

    private Session jms(JmsLibrary library, String user) throws JMSException {
        var connection = keep(new SecuredClients(cluster, tls()).jms(library, "", user, PASSWORD));
        connection.setClientID(user);
        connection.start();
        return connection.createSession();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAllThatAJmsConnectionCreatesForItsUser(JmsLibrary library) throws Exception {
        List<String> ofNobody = queuesOf(ann);
        Session own = jms(library, ann);
        own.createDurableSubscriber(own.createTopic(ann + ".a"), "s");
        for (Destination replies : List.of(own.createTemporaryQueue(), own.createTemporaryTopic())) {
            MessageConsumer consumer = own.createConsumer(replies);
            try (var service = new SecuredClients(cluster, tls()).jms(library, "", bob, PASSWORD)) {
                Session session = service.createSession();
                RunningCluster.await(
                        "the service to know the address",
                        RunningCluster.PATIENCE,
                        () -> catchThrowable(() -> JmsServers.send(session, replies, "a reply")) == null);
            }
            assertThat(JmsServers.texts(consumer, 1)).containsExactly("a reply");
        }

        assertThat(queuesOf(ann))
                .filteredOn(queue -> !ofNobody.contains(queue))
                .as("client id, subscription, temporary queue, temporary topic and its subscriber")
                .hasSize(5)
                .allSatisfy(this::assertHiddenFromBob);
    }

    @Test
    void shouldRouteATemporaryTopicOnlyToItsOwner() throws Exception {
        Session own = jms(JmsLibrary.OPENWIRE, ann);
        String first = "jms-temp-topic:" + own.createTemporaryTopic().getTopicName();
        String next = first.replaceFirst("1$", "2");
        Channel other = amqp(bob, "/");
        String queue = other.queueDeclare().getQueue();
        other.exchangeDeclare(bob + "-x", "fanout");
        other.queueBind(queue, bob + "-x", "");
        other.queueBind(queue, "amq.direct", next);
        other.exchangeBind(bob + "-x", "amq.direct", next);

        TemporaryTopic topic = own.createTemporaryTopic();
        JmsServers.send(own, topic, "private");

        assertThat(next).endsWith(topic.getTopicName());
        assertThat(other.basicGet(queue, true)).isNull();
        assertDenied(
                other,
                List.of(
                        on -> on.queueBind(queue, "amq.direct", first),
                        on -> on.exchangeBind(bob + "-x", "amq.direct", first)));
    }

    @Test
    void shouldLetNoOtherUserSubscribeToDirectReplies() throws Exception {
        nats(bob).subscribe("_INBOX.amq-0123");

        assertThat(nats.nextError()).contains("Permissions Violation");
    }

    @Test
    void shouldKeepTheOwnerOfAnImportedQueueOrItsLackOfOne() throws Exception {
        String owned = "stomp-subscription-of-" + ann;
        String free = "stomp-subscription-free";
        Channel own = amqp(ann, "/");
        own.queueDeclare(owned, true, false, false, Map.of("holdfast-owner", bob));
        QueueDeclaration exported = client.exchanges().queues("/").stream()
                .map(DeclaredQueue::declaration)
                .filter(queue -> queue.name().equals(owned))
                .findAny()
                .orElseThrow();
        own.queueDelete(owned);

        client.exchanges().declare(exported);
        client.exchanges().declare(QueueDeclaration.of(free));
        own.queueDeclare(free, true, false, false, null);
        own.queueBind(free, "amq.topic", ann + ".a");

        for (String queue : List.of(owned, free)) {
            assertThat(own.basicGet(queue, true)).isNull();
            assertDenied(amqp(bob, "/"), List.of(on -> on.basicGet(queue, true)));
        }
    }

    @Test
    void shouldEndSubscriptionsWithQueuesOfAnyName() throws Exception {
        StompWire named = stomp(ann, "/");
        named.confirmed("SUBSCRIBE", "", "id:1", "destination:/topic/" + ann + ".a", "x-queue-name:" + ann + "-shared");
        Channel own = amqp(ann, "/");
        own.queueDeclare(ann + "-é", false, true, false, null);
        own.queueBind(ann + "-é", "amq.topic", ann + ".a");

        client.security().revoke(List.of(onSubjects(ann, Action.CONSUME)));

        assertDenied(own, List.of(on -> on.basicGet(ann + "-é", true)));
        assertThat(named.next().outcome()).isEqualTo("access_refused");
    }

    @Test
    void shouldShowNoUserIdFromATopicThatIsNoQueue() throws Exception {
        String topic = ann + "-log";
        client.topics().create(topic, 1, 1);
        client.queueGroups().create(topic, "g", QueueGroupConfig.builder().build());
        client.security().grant(List.of(new Permission(ann, Action.CONSUME, ResourceType.GROUP, "g")));

        produceWithUserIdOfBob(topic);

        StompWire subscriber = stomp(ann, "/");
        subscriber.write("SUBSCRIBE", "", "id:1", "destination:/amq/queue/" + topic + "\\c\\cg");
        assertThat(subscriber.next().headers()).containsKey("message-id").doesNotContainKey("user-id");
    }

    private void produceWithUserIdOfBob(String topic) {
        List<RecordHeader> headers = List.of(new RecordHeader("amqp-user-id", bob.getBytes(UTF_8)));
        try (HoldfastClient own = connect(ann);
                var producer = own.newProducer()) {
            producer.send(new ProducerRecord(topic, null, null, new byte[0], headers, System.currentTimeMillis()))
                    .join();
        }
    }

    @Test
    void shouldShowOnlyACheckedUserId() throws Exception {
        String queue = ann + "-q";
        StompWire subscriber = stomp(ann, "/");
        subscriber.confirmed(
                "SUBSCRIBE", "", "id:1", "destination:/topic/" + ann + ".a", "x-queue-name:" + queue, "durable:true");
        Channel own = amqp(ann, "/");

        publish(own, "", queue, Map.of("user-id", bob, "user-id ", bob), "");
        nats(ann).publish(ann + ".a", new Headers().add("amqp-user-id", bob), new byte[0]);
        produceWithUserIdOfBob(queue);

        for (int i = 0; i < 3; i++) {
            assertThat(subscriber.next().headers()).doesNotContainKeys("user-id", "user-id ");
        }
        subscriber.confirmed("SEND", "", "destination:/amq/queue/" + queue, "user-id:" + ann);
        assertThat(subscriber.next().header("user-id")).isEqualTo(ann);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldShowNoUserIdInDeadLettersOfATopicThatIsNoQueue(boolean byExchange) throws Exception {
        String topic = ann + "-log";
        String queue = ann + "-dead";
        StompWire subscriber = stomp(ann, "/");
        subscriber.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/" + queue);
        client.topics().create(topic, 1, 1);
        QueueGroupConfig.Builder config = byExchange
                ? QueueGroupConfig.builder().deadLetterExchange(new DeadLetterExchange("", "", queue, ""))
                : QueueGroupConfig.builder().deadLetterTopic(queue);
        client.queueGroups().create(topic, "g", config.build());
        client.security().grant(List.of(new Permission(ann, Action.CONSUME, ResourceType.GROUP, "g")));
        produceWithUserIdOfBob(topic);

        Channel own = amqp(ann, "/");
        own.basicConsume(
                topic + "::g", (tag, one) -> own.basicReject(one.getEnvelope().getDeliveryTag(), false), tag -> {});

        assertThat(subscriber.next().headers()).containsKey("message-id").doesNotContainKey("user-id");
    }
}
