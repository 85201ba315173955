package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.google.auth.ApiKeyCredentials;
import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.Delivery;
import io.grpc.Status.Code;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.HttpsClients;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.PubSubProject;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.WebSocketMessages;
import io.holdfast.chaos.gateway.Operations.Need;
import io.holdfast.chaos.gateway.Operations.Row;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.Credentials;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.UserUpdate;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.RetainedMessage;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each protocol needs the same permissions, obeys the same limits, writes the same audit lines and stores the same results. */
class GatewaysIT {
    private static final int BYTES_PER_SECOND = 10_000;
    /** Takes half a second beyond the first one, which is free. */
    private static final String LARGE = "x".repeat(BYTES_PER_SECOND * 3 / 2);

    private static final Duration LEAST = Duration.ofMillis(400);

    private static final Map<Protocol, Gateway> administrators = new EnumMap<>(Protocol.class);
    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static AuditLines audit;
    private static int scenes;

    @BeforeAll
    static void start() throws IOException {
        audit = new AuditLines();
        cluster = EmbeddedCluster.startSecured(
                1,
                List.of(
                        RunningCluster.KAFKA,
                        RunningCluster.NATS,
                        RunningCluster.AMQP,
                        RunningCluster.STOMP,
                        RunningCluster.OPENWIRE,
                        RunningCluster.NSQ,
                        RunningCluster.PULSAR,
                        RunningCluster.ROCKETMQ,
                        RunningCluster.MQTT));
        client = cluster.connect();
        client.security().createUser(Login.ADMINISTRATOR, Login.PASSWORD, List.of("administrator"));
        for (Protocol protocol : Protocol.values()) {
            administrators.put(protocol, protocol.open(new Login(cluster, Login.ADMINISTRATOR, true)));
        }
    }

    @AfterAll
    static void stop() {
        administrators.values().forEach(Gateway::close);
        audit.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    private static Scene scene(Protocol protocol) {
        return new Scene("scene-" + ++scenes, client, administrators.get(protocol));
    }

    private static Login newUser(Scene scene) {
        String user = "user-of-" + scene.name;
        client.security().createUser(user, Login.PASSWORD, List.of());
        return new Login(cluster, user, true);
    }

    private static void assertRefused(Refused.Kind kind, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.kind())
                                .as(refused.getMessage())
                                .isEqualTo(kind));
    }

    static Stream<Arguments> table() {
        return Operations.all().stream()
                .flatMap(row -> Stream.of(Protocol.values())
                        .map(protocol -> Arguments.of(Named.of(row.what(), row), protocol)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldAgree(Row row, Protocol protocol) {
        Scene scene = scene(protocol);
        row.given().accept(scene);
        Login login = newUser(scene);
        Object before = row.stored().apply(scene);
        List<Permission> needed = row.needs().stream()
                .map(need -> need.of(login.user(), scene.name))
                .toList();
        try (Gateway gateway = protocol.open(login)) {
            Runnable request =
                    () -> fail("accepted, with the result %s", row.run().apply(gateway, scene));
            assertRefused(Refused.Kind.DENIED, request);
            assertThat(audit.take(login.user()))
                    .isNotEmpty()
                    .allMatch(line -> line.startsWith(row.call() + " refused"));

            for (Need missing : row.needs()) {
                List<Permission> others = allBut(missing, login.user(), scene.name);
                client.security().grant(others);
                assertRefused(Refused.Kind.DENIED, request);
                assertThat(audit.take(login.user()))
                        .singleElement()
                        .asString()
                        .startsWith(row.call() + " refused")
                        .contains(missing.text(scene.name));
                client.security().revoke(others);
            }
            assertThat(row.stored().apply(scene)).isEqualTo(before);

            client.security().grant(needed);
            if (row.call().endsWith("ConsumerGroup")) { // these calls find the topic in the group
                client.security()
                        .grant(List.of(new Permission(login.user(), Action.DESCRIBE, ResourceType.TOPIC, scene.name)));
            }
            assertThat(row.run().apply(gateway, scene)).isEqualTo(row.result());
            String allowed = row.needs().stream()
                    .map(need -> '"' + need.text(scene.name) + '"')
                    .collect(Collectors.joining(",", row.call() + " allowed [", "]"));
            assertThat(audit.take(login.user()))
                    .isEqualTo(row.needs().stream().anyMatch(Need::isAdministrative) ? List.of(allowed) : List.of());
        }
    }

    /** Every permission for the scene that does not include the missing one. */
    private static List<Permission> allBut(Need missing, String user, String name) {
        List<Permission> others = new ArrayList<>();
        for (ResourceType type : ResourceType.values()) {
            List<Action> actions = type == ResourceType.SUBJECT
                    ? List.of(Action.PUBLISH, Action.CONSUME, Action.CREATE)
                    : List.of(Action.values());
            boolean mayCover = type == missing.type() || type == ResourceType.QUEUE;
            for (Action action : actions) {
                if (!mayCover || (action != missing.action() && missing.action() != Action.DESCRIBE)) {
                    others.add(new Need(action, type).of(user, name));
                }
            }
        }
        return others;
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverOnlyWhileTheUserHasThePermission(OpenDelivery delivery) throws Exception {
        Scene scene = scene(Protocol.GRPC);
        scene.createQueue();
        Login login = newUser(scene);
        Map<Boolean, List<Permission>> byNeed = Stream.of(
                        ResourceType.TOPIC, ResourceType.GROUP, ResourceType.SUBJECT, ResourceType.EXCHANGE)
                .map(type -> new Permission(
                        login.user(), Action.CONSUME, type, type == ResourceType.EXCHANGE ? "/amq.topic" : scene.name))
                .collect(Collectors.partitioningBy(permission -> permission.type() == delivery.needed));
        client.security().grant(byNeed.get(false));
        client.security()
                .grant(Stream.of(Action.CREATE, Action.PUBLISH, Action.CONSUME)
                        .map(action -> new Permission(login.user(), action, ResourceType.TOPIC, "amq.gen-*"))
                        .toList());
        client.security().grant(byNeed.get(true));
        AtomicBoolean hasArrived = new AtomicBoolean();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<String> error = thread.submit(() -> delivery.receive(login, scene, () -> hasArrived.set(true)));
            RunningCluster.await("a message", RunningCluster.PATIENCE, () -> {
                ((SubjectGateway) administrators.get(Protocol.GRPC)).publishMessage(scene.name, "c");
                return hasArrived.get();
            });
            assertThat(error).isNotDone();

            client.security().revoke(byNeed.get(true));

            assertThat(error).succeedsWithin(RunningCluster.PATIENCE).asString().contains(delivery.denial);
            assertThat(audit.take(login.user())).anyMatch(line -> line.contains(" refused "));
            assertThat(thread.submit(() -> delivery.receive(login, scene, () -> {})))
                    .as("a new connection")
                    .succeedsWithin(RunningCluster.PATIENCE)
                    .asString()
                    .contains(delivery.denial);
        } finally {
            thread.shutdownNow();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreAMessageOnlyWithThePermission(ConfirmedPublish publish) throws Exception {
        Scene scene = scene(Protocol.GRPC);
        scene.createTopic();
        String target = publish.needed == ResourceType.TOPIC ? scene.name : scene.name + ".a";
        if (publish.needed == ResourceType.SUBJECT) {
            client.topics().update(scene.name, config -> config.subjects(target));
        }
        Login login = newUser(scene);
        Need need = new Need(Action.PUBLISH, publish.needed);
        client.security().grant(allBut(need, login.user(), target));
        client.security()
                .grant(List.of(new Permission(login.user(), Action.PUBLISH, ResourceType.EXCHANGE, "/amq.topic")));

        assertThatThrownBy(() -> publish.send(login, scene, target, true)).hasMessageContaining(publish.denial);
        assertThat(audit.take(login.user())).singleElement().asString().contains(" refused ", need.text(target));

        client.security().grant(List.of(need.of(login.user(), target)));
        publish.send(login, scene, target, false);
        RunningCluster.await(
                "the record", RunningCluster.PATIENCE, () -> scene.values().size() > 2);
        assertThat(scene.values()).containsExactly("a", "b", "c");
        assertThat(audit.take(login.user())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldSayThatAMirrorTakesNoMessage(ConfirmedPublish publish) {
        Scene scene = scene(Protocol.GRPC);
        scene.createTopic();
        demote(scene);

        assertThatThrownBy(() -> publish.send(newUser(scene).ofAdministrator(), scene, scene.name, true))
                .hasMessageContaining(
                        publish == ConfirmedPublish.MQTT
                                ? HexFormat.of().formatHex("read-only".getBytes(UTF_8))
                                : "read-only");
        assertThat(scene.values()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @EnumSource
    void shouldSayThatAMirrorTakesNoRecord(Protocol protocol) {
        Scene scene = scene(protocol);
        scene.createTopic();
        demote(scene);

        assertThatThrownBy(() -> administrators.get(protocol).publish(scene.name, "c"))
                .hasMessageContainingAll("PERMANENT", protocol == Protocol.KAFKA ? "POLICY_VIOLATION" : "read-only");
        assertThat(administrators.get(protocol).read(scene.name)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"AMQP", "STOMP", "OPENWIRE", "AMQP10"})
    void shouldDeliverTheRecordsOfAMirror(OpenDelivery delivery) {
        Scene scene = scene(Protocol.GRPC);
        client.topics().create(scene.name, 1, 1);
        MirroredTopic mirror = demote(scene);
        client.queueGroups()
                .create(scene.name, scene.name, QueueGroupConfig.builder().build());
        Login login = newUser(scene);
        client.security().updateUser(login.user(), user -> user.addRole("administrator"));
        AtomicBoolean hasArrived = new AtomicBoolean();
        AtomicLong end = new AtomicLong();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            thread.submit(() -> delivery.receive(login, scene, () -> hasArrived.set(true)));
            RunningCluster.await("a message", RunningCluster.PATIENCE, () -> {
                RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
                batch.add(new LogRecord(1, null, "c".getBytes(UTF_8), List.of()));
                end.set(client.mirrors()
                        .copyBatches(
                                mirror,
                                0,
                                new MirrorAdmin.Part(
                                        end.get(),
                                        List.of(new RestoredBatch(
                                                end.get() + 1, System.currentTimeMillis(), batch.build())),
                                        0,
                                        0,
                                        0)));
                return hasArrived.get();
            });
        } finally {
            thread.shutdownNow();
            client.security().deleteUser(login.user());
        }
    }

    /** Bindings do not apply to copied records, because the source has routed them. */
    @Test
    void shouldDeliverTheRecordsOfAMirrorAsAQueue() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        scene.createTopic();
        demote(scene);
        Stream.of("amqp", "stomp")
                .forEach(group -> client.queueGroups()
                        .create(scene.name, group, QueueGroupConfig.builder().build()));
        Login login = newUser(scene).ofAdministrator();
        try (AmqpClients amqp = new AmqpClients();
                StompWire wire = login.stomp()) {
            assertThat(login.amqp(amqp)
                            .createChannel()
                            .basicGet(scene.name + "::amqp", true)
                            .getBody())
                    .asString()
                    .isEqualTo("a");
            wire.write("SUBSCRIBE", "", "id:1", "destination:/amq/queue/" + scene.name + "\\c\\cstomp");
            assertThat(wire.next().body()).isEqualTo("a");
        }
    }

    private static MirroredTopic demote(Scene scene) {
        client.mirrors().demote(client.mirrors().describe(scene.name).status());
        return client.mirrors().describe(scene.name);
    }

    /** A gateway can find a request invalid before the operation sees it. */
    @ParameterizedTest
    @EnumSource
    void shouldCheckAndAuditInvalidRequestsToo(Protocol protocol) {
        Scene scene = scene(protocol);
        client.topics().create(scene.name, 2, 1);
        Login login = newUser(scene);
        client.security().grant(List.of(new Permission(login.user(), Action.DESCRIBE, ResourceType.TOPIC, "*")));
        try (Gateway gateway = protocol.open(login)) {
            Map<String, Runnable> invalid = Map.of(
                    "CreateTopic", () -> gateway.createTopic("not a name", 1),
                    "UpdateTopic", () -> gateway.growTopic(scene.name, 1),
                    "GrantPermissions", () -> gateway.grantConsume(login.user(), "a*b"));
            invalid.forEach((call, request) -> {
                assertRefused(Refused.Kind.DENIED, request);
                assertThat(audit.take(login.user())).singleElement().asString().startsWith(call + " refused");
            });
            client.security().updateUser(login.user(), user -> user.addRole("administrator"));
            invalid.forEach((call, request) -> {
                assertThatThrownBy(request::run).isInstanceOf(Refused.class);
                assertThat(audit.take(login.user())).singleElement().asString().startsWith(call + " allowed");
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldListOnlyVisibleTopicsAndAuditNothing(Protocol protocol) {
        Scene scene = scene(protocol);
        client.topics().create(scene.name + "-hidden", 1, 1);
        limited(protocol, scene, user -> user.connections(0), (gateway, login) -> {
            assertThat(gateway.topics()).containsExactly(scene.name);
            assertThat(audit.take(login.user())).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void shouldNeedOnlyThePermissionsOfListedSubjects(Protocol protocol) {
        Scene scene = scene(protocol);
        String filter = scene.name + ".*";
        scene.createTopic();
        client.topics().update(scene.name, config -> config.subjects(filter));
        Login login = newUser(scene);
        try (SubjectGateway gateway = (SubjectGateway) protocol.open(login)) {
            assertRefused(Refused.Kind.DENIED, () -> gateway.publishMessage(scene.name + ".a", "refused"));
            assertThat(audit.take(login.user())).singleElement().asString().startsWith("PublishMessages refused");
            assertRefused(Refused.Kind.DENIED, () -> gateway.subscribe(filter));
            assertThat(audit.take(login.user())).singleElement().asString().startsWith("Subscribe refused");

            client.security().grant(publishAndConsume(login, ResourceType.SUBJECT, filter));
            gateway.publishMessage(scene.name + ".a", "c");

            try (Stream<String> values = gateway.subscribe(filter)) {
                assertThat(values.findFirst()).hasValue("c");
            }
            try (Stream<String> values = gateway.subscribe(filter)) {
                client.security().revoke(publishAndConsume(login, ResourceType.SUBJECT, filter));
                assertRefused(Refused.Kind.DENIED, () -> values.forEach(value -> {}));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void shouldNeedThePermissionsOfATopicForItsName(Protocol protocol) {
        Scene scene = scene(protocol);
        scene.createTopic();
        Login login = newUser(scene);
        client.security().grant(publishAndConsume(login, ResourceType.SUBJECT, scene.name));
        try (SubjectGateway gateway = (SubjectGateway) protocol.open(login)) {
            assertRefused(Refused.Kind.DENIED, () -> gateway.publishMessage(scene.name, "refused"));
            assertRefused(Refused.Kind.DENIED, () -> gateway.subscribe(scene.name));

            client.security().grant(publishAndConsume(login, ResourceType.TOPIC, scene.name));
            gateway.publishMessage(scene.name, "c");

            try (Stream<String> values = gateway.subscribe(scene.name)) {
                assertThat(values.limit(3).toList()).containsExactly("a", "b", "c");
            }
            try (Stream<String> values = gateway.subscribe(scene.name)) {
                client.security().revoke(publishAndConsume(login, ResourceType.TOPIC, scene.name));
                assertRefused(Refused.Kind.DENIED, () -> values.forEach(value -> {}));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void shouldDelayStoredMessagesAfterTheConsumeRate(Protocol protocol) {
        Scene scene = scene(protocol);
        limited(protocol, scene, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND), (gateway, login) -> {
            client.security().grant(publishAndConsume(login, ResourceType.SUBJECT, scene.name));
            gateway.publish(scene.name, LARGE);
            Runnable follow = () -> {
                try (Stream<String> values = ((SubjectGateway) gateway).subscribe(scene.name)) {
                    assertThat(values.anyMatch(LARGE::equals)).isTrue();
                }
            };
            assertThat(timeFor(2, follow)).isGreaterThan(LEAST);
        });
    }

    private static List<Permission> publishAndConsume(Login login, ResourceType type, String resource) {
        return Stream.of(Action.PUBLISH, Action.CONSUME)
                .map(action -> new Permission(login.user(), action, type, resource))
                .toList();
    }

    /** Runs a test as a user with limits, who may publish to the topic of a scene and read it. */
    private static void limited(
            Protocol protocol, Scene scene, Consumer<UserUpdate> limits, BiConsumer<Gateway, Login> test) {
        scene.createTopic();
        Login login = newUser(scene);
        client.security()
                .grant(Stream.of(Action.PUBLISH, Action.CONSUME)
                        .map(action -> new Permission(login.user(), action, ResourceType.TOPIC, scene.name))
                        .toList());
        client.security().updateUser(login.user(), limits);
        try (Gateway gateway = protocol.open(login)) {
            test.accept(gateway, login);
        }
    }

    private static Duration timeFor(int times, Runnable request) {
        long began = System.nanoTime();
        for (int i = 0; i < times; i++) {
            request.run();
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @ParameterizedTest
    @EnumSource
    void shouldAdmitARecordThatTakesHoursAtThePublishRate(Protocol protocol) {
        Scene scene = scene(protocol);
        limited(protocol, scene, user -> user.publishBytesPerSecond(1), (gateway, login) -> {
            gateway.publish(scene.name, LARGE);
            assertThat(gateway.read(scene.name)).endsWith(LARGE);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldDelayAfterThePublishRate(Protocol protocol) {
        Scene scene = scene(protocol);
        limited(
                protocol,
                scene,
                user -> user.publishBytesPerSecond(BYTES_PER_SECOND),
                (gateway, login) -> assertThat(timeFor(2, () -> gateway.publish(scene.name, LARGE)))
                        .isGreaterThan(LEAST));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDelayAfterTheConsumeRate(Protocol protocol) {
        Scene scene = scene(protocol);
        limited(protocol, scene, user -> user.consumeBytesPerSecond(BYTES_PER_SECOND), (gateway, login) -> {
            gateway.publish(scene.name, LARGE);
            assertThat(timeFor(2, () -> gateway.read(scene.name))).isGreaterThan(LEAST);
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldDelayAfterTheRequestRate(Protocol protocol) {
        Scene scene = scene(protocol);
        limited(
                protocol,
                scene,
                user -> user.requestsPerSecond(4),
                (gateway, login) -> assertThat(timeFor(7, () -> gateway.endOffset(scene.name)))
                        .isGreaterThan(LEAST));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseForAWhileAfterTheRateOfATopic(Protocol protocol) {
        Scene scene = scene(protocol);
        scene.createTopic();
        client.topics().update(scene.name, config -> config.publishBytesPerSecond(1));
        Gateway gateway = administrators.get(protocol);
        RunningCluster.await("the partition to refuse", RunningCluster.PATIENCE, () -> {
            try {
                gateway.publish(scene.name, LARGE);
                return false;
            } catch (Refused refused) {
                return refused.kind() == Refused.Kind.TEMPORARY;
            }
        });
        assertThat(scene.values()).contains(LARGE);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseForAWhileAboveTheLimitOfConnections(Protocol protocol) {
        Scene scene = scene(protocol);
        scene.createTopic();
        Login login = newUser(scene);
        client.security().updateUser(login.user(), user -> user.connections(1));
        try (Gateway first = Protocol.GRPC.open(login);
                Gateway second = protocol.open(login)) {
            first.topics();
            assertRefused(Refused.Kind.TEMPORARY, second::topics);
            assertThat(new HttpGateway(login).send("GET", "/v1/session", "").statusCode())
                    .as("the console keeps its user")
                    .isEqualTo(429);
        }
        Patience.await(() -> {
            try (Gateway later = protocol.open(login)) {
                later.topics();
            }
        });
    }

    @Test
    void shouldLogInAfterKafkasFirstHandshake() {
        Login login = newUser(scene(Protocol.KAFKA));
        SaslHandshakeRequestData plain = new SaslHandshakeRequestData().setMechanism("PLAIN");
        try (KafkaWire right = new KafkaWire(login);
                KafkaWire wrong = new KafkaWire(login)) {
            right.call(plain, 0, new SaslHandshakeResponseData());
            assertThat(right.exchange(("\0" + login.user() + "\0" + Login.PASSWORD).getBytes(UTF_8)))
                    .isEmpty();
            assertThat(right.call(new MetadataRequestData(), 12, new MetadataResponseData())
                            .brokers())
                    .hasSize(1);

            wrong.call(plain, 0, new SaslHandshakeResponseData());
            assertThatThrownBy(() -> wrong.exchange(("\0" + login.user() + "\0guessed").getBytes(UTF_8)))
                    .isInstanceOf(Refused.class);
        }
    }

    private static Connection connect(NatsClients nats, Login login, String password) throws Exception {
        return nats.connect(
                cluster.natsAddress(Login.NODE),
                options -> options.sslContext(login.tls()).userInfo(login.user(), password));
    }

    /** NATS has none of the operations of the table: it only publishes and subscribes. */
    @Test
    void shouldCheckAndAuditTheSubjectsOfNatsClients() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        String subject = scene.name + ".a";
        List<Permission> consume =
                List.of(new Permission(login.user(), Action.CONSUME, ResourceType.SUBJECT, scene.name + ".*"));
        client.security().grant(consume);
        try (NatsClients nats = new NatsClients()) {
            Connection user = connect(nats, login, Login.PASSWORD);
            Subscription permitted = user.subscribe(subject);
            user.subscribe(scene.name + ".>", "group");
            user.publish(subject, "refused".getBytes(UTF_8));
            assertThat(List.of(nats.nextError(), nats.nextError()))
                    .containsExactlyInAnyOrder(
                            "Permissions Violation for Subscription to \"" + scene.name + ".>\" using queue \"group\"",
                            "Permissions Violation for Publish to \"" + subject + "\"");
            assertThat(audit.take(login.user())).hasSize(2).allMatch(line -> line.contains(" refused "));

            connect(nats, login.ofAdministrator(), Login.PASSWORD).publish(subject, "permitted".getBytes(UTF_8));
            assertThat(NatsClients.next(permitted).getData()).asString(UTF_8).isEqualTo("permitted");

            client.security().revoke(consume);
            assertThat(nats.nextError()).isEqualTo("Permissions Violation for Subscription to \"" + subject + "\"");
        }
    }

    @Test
    void shouldKnowANatsClientByItsApiKey() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        String key =
                client.security().createApiKey(login.user(), "for a test", null).secret();
        try (NatsClients nats = new NatsClients()) {
            Connection user = nats.connect(
                    cluster.natsAddress(Login.NODE),
                    options -> options.sslContext(login.tls()).token(key.toCharArray()));
            Subscription inbox = user.subscribe(user.createInbox());

            user.publish(inbox.getSubject(), "permitted".getBytes(UTF_8));
            user.publish(scene.name + ".a", "refused".getBytes(UTF_8));

            assertThat(NatsClients.next(inbox).getData()).asString(UTF_8).isEqualTo("permitted");
            assertThat(nats.nextError()).isEqualTo("Permissions Violation for Publish to \"" + scene.name + ".a\"");
            assertThat(audit.take(login.user())).hasSize(1).allMatch(line -> line.contains(" refused "));
        }
    }

    @Test
    void shouldRefuseNatsClientsWithoutCredentialsOrAboveTheLimitOfConnections() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));
        client.security().updateUser(login.user(), user -> user.connections(1));
        String credentials = "\"user\":\"" + login.user() + "\",\"pass\":";

        assertThat(answerToNatsLogin(login, "")).isEqualTo("-ERR 'Authorization Violation'");
        assertThat(answerToNatsLogin(login, "\"auth_token\":\"guessed\"")).isEqualTo("-ERR 'Authorization Violation'");
        assertThat(answerToNatsLogin(login, credentials + "\"guessed\"")).isEqualTo("-ERR 'Authorization Violation'");
        try (NatsClients nats = new NatsClients()) {
            connect(nats, login, Login.PASSWORD);
            assertThat(answerToNatsLogin(login, credentials + '"' + Login.PASSWORD + '"'))
                    .isEqualTo("-ERR 'maximum connections exceeded'");
        }
    }

    @Test
    void shouldCheckAndAuditTheQueuesOfAmqpClients() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        client.security().grant(List.of(new Permission(login.user(), Action.PUBLISH, ResourceType.TOPIC, scene.name)));
        try (AmqpClients amqp = new AmqpClients()) {
            Channel administrator = channel(amqp, login, Login.ADMINISTRATOR, Login.PASSWORD);
            administrator.queueDeclare(scene.name, true, false, false, null);
            String key = client.security()
                    .createApiKey(login.user(), "for a test", null)
                    .secret();
            Channel user = channel(amqp, login, "", key);
            audit.take(login.user());

            user.confirmSelect();
            user.basicPublish("", scene.name, null, "permitted".getBytes(UTF_8));
            user.waitForConfirmsOrDie(RunningCluster.PATIENCE.toMillis());

            assertThat(AmqpClients.errorOf(() -> user.basicGet(scene.name, true)))
                    .startsWith("403 ACCESS_REFUSED");
            assertThat(audit.take(login.user())).singleElement().asString().contains(" refused ");
            assertThat(administrator.basicGet(scene.name, true).getBody())
                    .asString(UTF_8)
                    .isEqualTo("permitted");
            administrator.queueDelete(scene.name);
        }
    }

    @Test
    void shouldEndAnAmqpConsumerThatLosesItsPermission() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        Permission topic = new Permission(login.user(), Action.CONSUME, ResourceType.TOPIC, scene.name);
        client.security()
                .grant(List.of(topic, new Permission(login.user(), Action.CONSUME, ResourceType.GROUP, "declared")));
        try (AmqpClients amqp = new AmqpClients()) {
            Channel administrator = channel(amqp, login, Login.ADMINISTRATOR, Login.PASSWORD);
            administrator.queueDeclare(scene.name, true, false, false, null);
            Channel user = channel(amqp, login, login.user(), Login.PASSWORD);
            BlockingQueue<String> errors = new LinkedBlockingQueue<>();
            user.addShutdownListener(signal -> errors.add(AmqpClients.describe(signal)));
            AmqpClients.consume(user, scene.name, false);

            client.security().revoke(List.of(topic));

            assertThat(AmqpClients.next(errors)).startsWith("403 ACCESS_REFUSED");
            administrator.queueDelete(scene.name);
        }
    }

    @Test
    void shouldCheckEachWayOfAMessageThroughExchanges() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        String subject = scene.name + ".a";
        client.topics().create(scene.name, 1, 1);
        client.topics().update(scene.name, config -> config.subjects(subject));
        Login login = newUser(scene);
        List<Permission> toSubject =
                List.of(new Permission(login.user(), Action.PUBLISH, ResourceType.SUBJECT, subject));
        client.security()
                .grant(List.of(
                        new Permission(login.user(), Action.PUBLISH, ResourceType.TOPIC, "own"),
                        new Permission(login.user(), Action.PUBLISH, ResourceType.EXCHANGE, "/*")));
        try (AmqpClients amqp = new AmqpClients()) {
            Channel administrator = channel(amqp, login, Login.ADMINISTRATOR, Login.PASSWORD);
            administrator.exchangeDeclare(scene.name, "fanout");
            administrator.exchangeBind("amq.topic", scene.name, "");
            var user = channel(amqp, login, login.user(), Login.PASSWORD).getConnection();
            BasicProperties own =
                    new BasicProperties.Builder().userId(login.user()).build();
            BasicProperties forged = own.builder().userId(Login.ADMINISTRATOR).build();
            BasicProperties copied =
                    own.builder().headers(Map.of("BCC", List.of("other"))).build();

            assertThat(AmqpClients.errorOf(() -> publish(user.createChannel(), "", "own", forged)))
                    .startsWith("406");
            assertThat(AmqpClients.errorOf(() -> publish(user.createChannel(), "", "own", copied)))
                    .startsWith("403");
            assertThat(AmqpClients.errorOf(() -> publish(user.createChannel(), "amq.topic", subject, own)))
                    .startsWith("403");
            Channel channel = user.createChannel();
            publish(channel, scene.name, subject, own);
            client.security().grant(toSubject);
            publish(channel, "amq.topic", subject, own);
            publish(channel, scene.name, subject, own);
            client.security().revoke(toSubject);

            assertThat(AmqpClients.errorOf(() -> publish(channel, "amq.topic", subject, own)))
                    .startsWith("403");
            assertThat(administrator
                            .queueDeclare(scene.name, true, false, false, null)
                            .getMessageCount())
                    .isEqualTo(2);
            administrator.queueDelete(scene.name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"call", "commit", "new channel"})
    void shouldDelayMessagesOfExchangesAfterThePublishRate(String way) throws Exception {
        Login login = newUser(scene(Protocol.GRPC));
        client.security()
                .grant(List.of(new Permission(login.user(), Action.PUBLISH, ResourceType.EXCHANGE, "/amq.direct")));
        client.security().updateUser(login.user(), user -> user.publishBytesPerSecond(BYTES_PER_SECOND));
        // So long that even a busy machine does not take the time by itself.
        String text = LARGE.repeat(2);
        String request = "{'exchange':'amq.direct','body':'%s'}"
                .formatted(Base64.getEncoder().encodeToString(text.getBytes(UTF_8)));
        try (AmqpClients amqp = new AmqpClients();
                HttpGateway http = new HttpGateway(login)) {
            Channel committing = channel(amqp, login, login.user(), Login.PASSWORD);
            committing.txSelect();
            http.topics();
            long began = System.nanoTime();

            for (int i = 0; i < 2; i++) {
                switch (way) {
                    case "call" ->
                        assertThat(http.send("POST", "/v1/exchanges:publish", request)
                                        .statusCode())
                                .isEqualTo(200);
                    case "commit" -> {
                        committing.basicPublish("amq.direct", "", null, text.getBytes(UTF_8));
                        committing.txCommit();
                    }
                    default -> {
                        Channel fresh = committing.getConnection().createChannel();
                        fresh.basicPublish("amq.direct", "", null, text.getBytes(UTF_8));
                        fresh.close();
                    }
                }
            }

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(LEAST.multipliedBy(4));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consume logged", "consume temporary", "get logged", "get temporary"})
    void shouldDelayMessagesOfQueuesAfterTheConsumeRate(String way) throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        client.security()
                .grant(List.of(
                        new Permission(login.user(), Action.CREATE, ResourceType.TOPIC, scene.name),
                        new Permission(login.user(), Action.CONSUME, ResourceType.GROUP, "declared")));
        client.security().grant(publishAndConsume(login, ResourceType.TOPIC, scene.name));
        client.security().updateUser(login.user(), user -> user.consumeBytesPerSecond(BYTES_PER_SECOND));
        try (AmqpClients amqp = new AmqpClients()) {
            Channel channel = channel(amqp, login, login.user(), Login.PASSWORD);
            boolean isLogged = way.endsWith("logged");
            channel.queueDeclare(scene.name, isLogged, !isLogged, false, null);
            channel.confirmSelect();
            BlockingQueue<Delivery> deliveries =
                    way.startsWith("consume") ? AmqpClients.consume(channel, scene.name, true) : null;
            long began = System.nanoTime();

            // A consumer gets each batch at once, and waits afterwards for those before it.
            for (String text : List.of(LARGE.repeat(2), "second", "third")) {
                channel.basicPublish("", scene.name, null, text.getBytes(UTF_8));
                channel.waitForConfirmsOrDie(RunningCluster.PATIENCE.toMillis());
                byte[] body = deliveries == null
                        ? channel.basicGet(scene.name, true).getBody()
                        : AmqpClients.next(deliveries).getBody();
                assertThat(body).hasSize(text.length());
            }

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(LEAST.multipliedBy(4));
        }
    }

    private static void publish(Channel channel, String exchange, String key, BasicProperties properties)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(exchange, key, properties, new byte[0]);
        channel.waitForConfirmsOrDie(RunningCluster.PATIENCE.toMillis());
    }

    @Test
    void shouldRefuseAmqpClientsWithoutCredentialsOrAboveTheLimitOfConnections() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));
        client.security().updateUser(login.user(), user -> user.connections(1));
        try (AmqpClients amqp = new AmqpClients()) {
            assertThat(AmqpClients.errorOf(() -> channel(amqp, login, "guest", "guest")))
                    .contains("ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN");
            assertThat(AmqpClients.errorOf(() -> amqp.connect(cluster.amqpAddress(Login.NODE), factory -> {
                        factory.useSslProtocol(login.tls());
                        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
                    })))
                    .contains("ACCESS_REFUSED - Login was refused using authentication mechanism EXTERNAL");
            channel(amqp, login, login.user(), Login.PASSWORD);
            assertThat(AmqpClients.errorOf(() -> channel(amqp, login, login.user(), Login.PASSWORD)))
                    .startsWith("530 NOT_ALLOWED");
        }
    }

    private static Channel channel(AmqpClients amqp, Login login, String user, String password) throws Exception {
        return amqp.connect(cluster.amqpAddress(Login.NODE), factory -> {
                    factory.useSslProtocol(login.tls());
                    factory.setUsername(user);
                    factory.setPassword(password);
                })
                .createChannel();
    }

    @Test
    void shouldCheckAndAuditTheQueuesOfStompClients() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        client.security().grant(List.of(new Permission(login.user(), Action.PUBLISH, ResourceType.TOPIC, scene.name)));
        String key =
                client.security().createApiKey(login.user(), "for a test", null).secret();
        try (StompWire administrator = stomp(login);
                StompWire user = stomp(login)) {
            administrator.connect("login:" + Login.ADMINISTRATOR, "passcode:" + Login.PASSWORD);
            administrator.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/" + scene.name);
            user.connect("host:localhost", "passcode:" + key);
            audit.take(login.user());

            user.confirmed("SEND", "permitted", "destination:/amq/queue/" + scene.name);

            assertThat(user.ask("SUBSCRIBE", "", "id:1", "destination:/amq/queue/" + scene.name)
                            .outcome())
                    .isEqualTo("access_refused");
            assertThat(audit.take(login.user())).singleElement().asString().contains(" refused ");
            assertThat(administrator.next().body()).isEqualTo("permitted");
        }
    }

    @Test
    void shouldRefuseStompClientsWithoutCredentialsOrAboveTheLimitOfConnections() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));
        client.security().updateUser(login.user(), user -> user.connections(1));
        String[] right = {"login:" + login.user(), "passcode:" + Login.PASSWORD};
        try (StompWire first = stomp(login)) {
            assertThat(first.connect(right).outcome()).isEqualTo("CONNECTED");
            for (String[] headers : List.of(new String[0], new String[] {"login:guest", "passcode:guest"}, right)) {
                try (StompWire refused = stomp(login)) {
                    assertThat(refused.connect(headers).outcome()).isEqualTo("Bad CONNECT");
                }
            }
        }
    }

    @Test
    void shouldCheckTheLoginOfStompClientsOverEncryptedWebSocket() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));

        assertThat(answerOverWebSocket(login, Login.PASSWORD)).startsWith("CONNECTED\n");
        assertThat(answerOverWebSocket(login, "guessed")).startsWith("ERROR\nmessage:Bad CONNECT\n");
    }

    private static String answerOverWebSocket(Login login, String password) throws Exception {
        WebSocketMessages messages = new WebSocketMessages();
        WebSocket socket = webSockets(login).buildAsync(wss("/ws"), messages).join();
        try {
            socket.sendText("CONNECT\nlogin:" + login.user() + "\npasscode:" + password + "\n\n\0", true);
            return messages.next().replaceFirst("^text ", "");
        } finally {
            socket.abort();
        }
    }

    private static WebSocket.Builder webSockets(Login login) {
        return HttpsClients.builder(login.tls()).build().newWebSocketBuilder();
    }

    private static URI wss(String path) {
        return URI.create(cluster.httpUrl(Login.NODE).replaceFirst("^https?", "wss") + path);
    }

    private static StompWire stomp(Login login) throws IOException {
        return new StompWire(cluster.stompAddress(Login.NODE), login.tls().getSocketFactory());
    }

    @Test
    void shouldCheckAndAuditTheSubjectsOfMqttClients() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        client.security()
                .grant(List.of(
                        new Permission(login.user(), Action.PUBLISH, ResourceType.SUBJECT, scene.name + ".own")));
        String key =
                client.security().createApiKey(login.user(), "for a test", null).secret();
        String own = "'" + scene.name + "/own";
        try (MqttDialogue administrator = mqtt(login);
                MqttDialogue user = mqtt(login);
                MqttDialogue withWill = mqtt(login)) {
            administrator
                    .send("10 'MQTT 04 c2 0000 ' '" + Login.ADMINISTRATOR + " " + MqttDialogue.string(Login.PASSWORD))
                    .send("82 0001 " + own + " 00")
                    .expect("20 00 00", "90 0001 00");
            user.send("10 'MQTT 05 42 0000 [ ] ' '" + key).expectStart("20 00 00");
            audit.take(login.user());

            user.send("32 'other 0001 [ ] =refused").expectStart("40 0001 87");

            assertThat(audit.take(login.user())).singleElement().asString().contains(" refused ");
            assertThat(user.send("82 0002 [ ] " + own + " 01").next())
                    .startsWith("900002")
                    .endsWith("87");
            user.send("32 " + own + " 0003 [ ] =permitted").expect("40 0003");
            administrator.expect("30 " + own + " =permitted");
            withWill.send("10 'MQTT 05 46 0000 [ ] ' [ ] 'other 'will '" + key).expectStart("20 00 87");
        }
    }

    @Test
    void shouldRefuseMqttClientsWithoutCredentialsOrAboveTheLimitOfConnections() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));
        client.security().updateUser(login.user(), user -> user.connections(1));
        String named = "10 'MQTT 05 c2 0000 [ ] ' '" + login.user() + " ";
        try (MqttDialogue first = mqtt(login);
                MqttDialogue second = mqtt(login);
                MqttDialogue anonymous = mqtt(login);
                MqttDialogue guessing = mqtt(login)) {
            first.send(named + MqttDialogue.string(Login.PASSWORD)).expectStart("20 00 00");
            second.send(named + MqttDialogue.string(Login.PASSWORD)).expectStart("20 00 97");
            anonymous.send("10 'MQTT 04 02 0000 '").expect("20 00 05");
            guessing.send(named + "'guessed").expectStart("20 00 86");
        }
    }

    /** The protocol has no request for a login, and an unknown client gets little memory. */
    @Test
    void shouldAcceptALargeFirstRequestOfRocketMqWithAKeyOrACertificate() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        scene.createTopic();
        Login login = newUser(scene);
        client.security().grant(publishAndConsume(login, ResourceType.TOPIC, scene.name));
        try (RocketMqSocket withKey = login.rocketMq(client);
                RocketMqSocket withCertificate = new RocketMqSocket(
                                cluster.rocketMqAddress(Login.NODE), RunningCluster.PATIENCE)
                        .secured(login.tlsWithCertificate(), "")) {
            withKey.publish(scene.name, 0, "x".repeat(300_000));
            withCertificate.publish(scene.name, 0, "x".repeat(300_001));
        }

        assertThat(scene.values()).map(String::length).containsExactly(1, 1, 300_000, 300_001);
    }

    @Test
    void shouldKnowAnMqttClientByItsCertificate() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        client.security().grant(publishAndConsume(login, ResourceType.SUBJECT, scene.name + ".own"));
        try (MqttDialogue device = new MqttDialogue(
                cluster.mqttAddress(Login.NODE), login.tlsWithCertificate().getSocketFactory())) {
            device.send("10 'MQTT 05 02 0000 [ ] '" + scene.name).expectStart("20 00 00");

            device.send("32 '" + scene.name + "/own 0001 [ ]", "32 'other 0002 [ ]")
                    .expect("40 0001")
                    .expectStart("40 0002 87");
            assertThat(client.sessions().describe(scene.name).status().user()).isEqualTo(login.user());
        }
    }

    @Test
    void shouldCheckTheLoginOfMqttClientsOverEncryptedWebSocket() throws Exception {
        Login login = newUser(scene(Protocol.GRPC));

        assertThat(mqttCodeOverWebSocket(login, Login.PASSWORD)).isZero();
        assertThat(mqttCodeOverWebSocket(login, "guessed")).isEqualTo(4);
    }

    private static int mqttCodeOverWebSocket(Login login, String password) throws Exception {
        WebSocketMessages messages = new WebSocketMessages();
        WebSocket socket = webSockets(login)
                .subprotocols("mqtt")
                .buildAsync(wss("/mqtt"), messages)
                .join();
        try {
            String connect = "10 'MQTT 04 c2 0000 ' '" + login.user() + " " + MqttDialogue.string(password);
            socket.sendBinary(ByteBuffer.wrap(MqttDialogue.packet(connect)), true);
            String answer = messages.next();
            assertThat(answer).matches("binary \\x20\\x02\\x00.");
            return answer.charAt(answer.length() - 1);
        } finally {
            socket.abort();
        }
    }

    @Test
    void shouldCheckAndAuditTheCallsOfPubSubClients() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        scene.createQueue();
        Login login = newUser(scene);
        client.security()
                .grant(List.of(
                        new Permission(login.user(), Action.DESCRIBE, ResourceType.TOPIC, "*"),
                        new Permission(login.user(), Action.DESCRIBE, ResourceType.GROUP, "*")));
        try (PubSubProject project = pubSub(login)) {
            String topic = project.name("topics/" + scene.name);
            String subscription = project.name("subscriptions/" + scene.name);
            Map<String, ThrowingCallable> refused = Map.of(
                    "CreateTopic", () -> project.createTopic("refused"),
                    "CreateQueueGroup", () -> project.subscribe(topic, "refused", settings -> {}),
                    "DeleteQueueGroup", () -> project.subscriptions.deleteSubscription(subscription),
                    "Publish", () -> project.publish(topic, PubSubProject.message("c")),
                    "Poll", () -> project.pull(subscription, 1),
                    "Receive", () -> project.listenUntilFailure(subscription),
                    "Settle", () -> project.subscriptions.acknowledge(subscription, List.of("any")));

            refused.forEach((call, request) -> {
                PubSubProject.assertCode(Code.PERMISSION_DENIED, request);
                assertThat(audit.take(login.user())).singleElement().asString().startsWith(call + " refused");
            });
        }
        assertThat(scene.values()).containsExactly("a", "b");
    }

    private static PubSubProject pubSub(Login login) throws IOException {
        String key =
                client.security().createApiKey(login.user(), "for a test", null).secret();
        return PubSubProject.secured(cluster, Login.NODE, "holdfast", ApiKeyCredentials.create(key));
    }

    @Test
    void shouldCheckAndAuditTheCallsOnRetainedMessages() throws Exception {
        Scene scene = scene(Protocol.GRPC);
        Login login = newUser(scene);
        String own = scene.name + ".own.>";
        String all = scene.name + ".>";
        client.backups().restoreRetained(List.of(retained(scene.name + ".other")));
        client.security().grant(publishAndConsume(login, ResourceType.SUBJECT, own));
        try (HoldfastClient user =
                cluster.connect(cluster.certificates(), Credentials.password(login.user(), Login.PASSWORD))) {
            List<byte[]> both = List.of(retained(scene.name + ".own.a"), retained(scene.name + ".foreign"));
            Map<String, Runnable> refused = Map.of(
                    "ListRetained", () -> user.retained().list(all, "", 0),
                    "DeleteRetained", () -> user.retained().delete(all),
                    "RestoreRetained", () -> user.backups().restoreRetained(both));
            refused.forEach((call, request) -> {
                assertThatThrownBy(request::run).hasMessageContaining("may not");
                assertThat(audit.take(login.user())).singleElement().asString().startsWith(call + " refused");
            });
            assertThat(client.retained().list(all, "", 0).messages()).hasSize(1);

            assertThat(user.backups().restoreRetained(both.subList(0, 1))).isEqualTo(1);
            assertThat(user.retained().list(own, "", 0).messages()).hasSize(1);
            assertThat(user.retained().delete(own)).isEqualTo(1);
        }
    }

    private static byte[] retained(String subject) {
        RetainedMessage.Builder message = RetainedMessage.newBuilder();
        message.getRecordBuilder().setSubject(subject).setValue(ByteString.copyFromUtf8("x"));
        return message.build().toByteArray();
    }

    private static MqttDialogue mqtt(Login login) throws IOException {
        return new MqttDialogue(cluster.mqttAddress(Login.NODE), login.tls().getSocketFactory());
    }

    /** Without jnats, which waits for its whole timeout after a refusal. */
    private static String answerToNatsLogin(Login login, String fields) throws IOException {
        HostAndPort node = HostAndPort.fromString(cluster.natsAddress(Login.NODE));
        try (Socket plain = new Socket(node.getHost(), node.getPort())) {
            assertThat(firstLine(plain)).startsWith("INFO ").contains("\"tls_required\":true");
            try (Socket tls =
                    login.tls().getSocketFactory().createSocket(plain, node.getHost(), node.getPort(), true)) {
                tls.getOutputStream().write(("CONNECT {" + fields + "}\r\n").getBytes(UTF_8));
                return firstLine(tls);
            }
        }
    }

    private static String firstLine(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
}
