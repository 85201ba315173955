package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.net.HostAndPort;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.User;
import io.holdfast.client.UserLimits;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Kafka's own clients on a secured cluster, with the same users and permissions as other clients. */
class KafkaSecurityIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";
    private static final int ITERATIONS = 4_096;
    private static final Duration POLL = Duration.ofMillis(200);
    /** The first second's worth is free, and so is what comes last. */
    private static final Duration LEAST = Duration.ofMillis(1_500);

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of(RunningCluster.KAFKA));
        client.topics().create("orders", 1, 1);
        client.security().createUser("billing", PASSWORD, List.of());
        client.security().createUser("stranger", PASSWORD, List.of());
        grant(Action.PUBLISH, Permission.ResourceType.TOPIC, "orders");
        grant(Action.CONSUME, Permission.ResourceType.TOPIC, "orders");
        grant(Action.CONSUME, Permission.ResourceType.GROUP, "bills");
    }

    private static void grant(Action action, Permission.ResourceType type, String resource) {
        client.security().grant(List.of(new Permission("billing", action, type, resource)));
    }

    private static Map<String, Object> as(String user, String password) {
        return as(user, password, "PLAIN", "plain.PlainLoginModule");
    }

    private static Map<String, Object> as(String user, String password, String mechanism, String module) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", cluster.kafkaAddress(1));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put(
                "ssl.truststore.location",
                cluster.certificates().resolve("ca.crt").toString());
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + " required username=\"" + user + "\" password=\""
                        + password + "\";");
        return settings;
    }

    private static void send(Map<String, Object> settings) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "key", "value")).get();
        }
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> settings, String group) {
        settings.put("group.id", group);
        settings.put("group.instance.id", "worker-0");
        settings.put("auto.offset.reset", "earliest");
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    @Test
    void shouldAllowOnlyWhatIsGranted() throws Exception {
        send(as("billing", PASSWORD));
        try (KafkaConsumer<String, String> consumer = consumer(as("billing", PASSWORD), "bills")) {
            TestCluster.await(
                    "the record",
                    TestCluster.PATIENCE,
                    () -> !consumer.poll(POLL).isEmpty());

            try (Admin stranger = Admin.create(as("stranger", PASSWORD))) {
                assertThatThrownBy(() -> stranger.removeMembersFromConsumerGroup(
                                        "bills",
                                        new RemoveMembersFromConsumerGroupOptions(
                                                List.of(new MemberToRemove("worker-0"))))
                                .all()
                                .get())
                        .isInstanceOf(ExecutionException.class)
                        .hasRootCauseInstanceOf(GroupAuthorizationException.class);
                assertThatThrownBy(() -> stranger.deleteConsumerGroups(List.of("bills"))
                                .all()
                                .get())
                        .as("and does not say whether the group has members")
                        .hasRootCauseInstanceOf(GroupAuthorizationException.class);
            }
            consumer.poll(POLL);
            assertThat(consumer.assignment()).hasSize(1);
        }
    }

    @Test
    void shouldNotNameAHiddenTopicThatARequestNamesById() throws Exception {
        try (Admin billing = Admin.create(as("billing", PASSWORD));
                Admin stranger = Admin.create(as("stranger", PASSWORD))) {
            TopicCollection byId = TopicCollection.ofTopicIds(List.of(billing.describeTopics(List.of("orders"))
                    .allTopicNames()
                    .get()
                    .get("orders")
                    .topicId()));

            assertThatThrownBy(() -> stranger.deleteTopics(byId).all().get())
                    .rootCause()
                    .isInstanceOf(TopicAuthorizationException.class)
                    .hasMessageNotContaining("orders");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void shouldAuthenticateByScram(String mechanism) throws Exception {
        String module = "scram.ScramLoginModule";
        send(as("billing", PASSWORD, mechanism, module));
        assertThatThrownBy(() -> send(as("billing", "wrong", mechanism, module)))
                .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> send(as("nobody", PASSWORD, mechanism, module)))
                .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> send(as("stranger", PASSWORD, mechanism, module)))
                .hasRootCauseInstanceOf(TopicAuthorizationException.class);
    }

    /** As {@code kafka-configs --alter --entity-type users --add-config} does. The client salts the password. */
    @Test
    void shouldTakePasswordsFromKafkasTools() throws Exception {
        client.security().createUser("keeper", PASSWORD, List.of("administrator"));
        client.security().createUser("dora", "an old password", List.of("administrator"));
        try (Admin keeper = Admin.create(as("keeper", PASSWORD))) {
            keeper.alterUserScramCredentials(List.of(
                            password("carla", ScramMechanism.SCRAM_SHA_256, ITERATIONS),
                            password("dora", ScramMechanism.SCRAM_SHA_512, ITERATIONS)))
                    .all()
                    .get();
            assertThat(client.security().users()).extracting(User::name).contains("carla");
            client.security()
                    .grant(List.of(new Permission("carla", Action.PUBLISH, Permission.ResourceType.TOPIC, "orders")));
            send(as("carla", PASSWORD, "SCRAM-SHA-256", "scram.ScramLoginModule"));
            send(as("carla", PASSWORD));
            send(as("dora", PASSWORD, "SCRAM-SHA-512", "scram.ScramLoginModule"));
            assertThatThrownBy(() -> send(as("dora", "an old password")))
                    .as("the old password, with another mechanism")
                    .hasRootCauseInstanceOf(SaslAuthenticationException.class);
            assertThat(keeper.describeUserScramCredentials(List.of("dora"))
                            .description("dora")
                            .get()
                            .credentialInfos())
                    .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, ITERATIONS));
            assertThat(keeper.describeUserScramCredentials().users().get()).contains("carla", "dora", "billing");

            UserScramCredentialDeletion other = new UserScramCredentialDeletion("dora", ScramMechanism.SCRAM_SHA_256);
            assertFails(keeper, ResourceNotFoundException.class, other);
            assertFails(
                    keeper,
                    ResourceNotFoundException.class,
                    new UserScramCredentialDeletion("nobody", ScramMechanism.SCRAM_SHA_256));
            assertFails(
                    keeper,
                    UnacceptableCredentialException.class,
                    password("dora", ScramMechanism.SCRAM_SHA_512, 2 * ITERATIONS));
            assertFails(
                    keeper, InvalidRequestException.class, password("a b", ScramMechanism.SCRAM_SHA_512, ITERATIONS));
            keeper.alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion("dora", ScramMechanism.SCRAM_SHA_512)))
                    .all()
                    .get();
            assertThat(client.security().users())
                    .filteredOn(user -> !user.hasPassword())
                    .extracting(User::name)
                    .contains("dora");
        }
        try (Admin billing = Admin.create(as("billing", PASSWORD))) {
            assertFails(
                    billing,
                    ClusterAuthorizationException.class,
                    password("billing", ScramMechanism.SCRAM_SHA_256, ITERATIONS));
            assertThatThrownBy(
                            () -> billing.describeUserScramCredentials().all().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    private static UserScramCredentialAlteration password(String user, ScramMechanism mechanism, int iterations) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, iterations), PASSWORD);
    }

    private static void assertFails(
            Admin admin, Class<? extends Throwable> error, UserScramCredentialAlteration alteration) {
        assertThatThrownBy(() -> admin.alterUserScramCredentials(List.of(alteration))
                        .all()
                        .get())
                .hasCauseInstanceOf(error);
    }

    @Test
    void shouldRefuseWhoMayNot() {
        assertThatThrownBy(() -> send(as("billing", "wrong")))
                .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        assertThatThrownBy(() -> send(as("stranger", PASSWORD)))
                .hasRootCauseInstanceOf(TopicAuthorizationException.class);
        try (KafkaConsumer<String, String> consumer = consumer(as("billing", PASSWORD), "others")) {
            assertThatThrownBy(() -> TestCluster.await("a refusal", TestCluster.PATIENCE, () -> {
                        consumer.poll(POLL);
                        return false;
                    }))
                    .isInstanceOf(GroupAuthorizationException.class);
        }
    }

    /** A topic may delete what all groups have read, so committed offsets can cost records. */
    @Test
    void shouldCommitOnlyWhatItMayRead() throws Exception {
        client.security().createUser("watcher", PASSWORD, List.of());
        client.security()
                .grant(List.of(
                        new Permission("watcher", Action.DESCRIBE, Permission.ResourceType.TOPIC, "orders"),
                        new Permission("watcher", Action.CONSUME, Permission.ResourceType.GROUP, "watch")));
        try (Admin watcher = Admin.create(as("watcher", PASSWORD))) {
            Map<TopicPartition, OffsetAndMetadata> end =
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(100));
            assertThatThrownBy(() -> watcher.alterConsumerGroupOffsets("watch", end)
                            .all()
                            .get())
                    .hasRootCauseInstanceOf(TopicAuthorizationException.class);
        }
        assertThat(client.consumerGroups().list())
                .extracting(ConsumerGroup::name)
                .doesNotContain("watch");
    }

    /** Requests about groups are answered without the operations of the API, which record all others. */
    @Test
    void shouldRecordWhoDeletesOffsets() throws Exception {
        client.security().createUser("operator", PASSWORD, List.of("administrator"));
        TopicPartition orders = new TopicPartition("orders", 0);
        Logger audit = (Logger) LoggerFactory.getLogger("holdfast.audit");
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        audit.addAppender(written);
        audit.setLevel(Level.INFO);
        try (Admin operator = Admin.create(as("operator", PASSWORD));
                Admin stranger = Admin.create(as("stranger", PASSWORD))) {
            operator.alterConsumerGroupOffsets("old", Map.of(orders, new OffsetAndMetadata(0)))
                    .all()
                    .get();
            assertThatThrownBy(() -> stranger.deleteConsumerGroupOffsets("old", Set.of(orders))
                            .all()
                            .get())
                    .hasRootCauseInstanceOf(GroupAuthorizationException.class);
            operator.deleteConsumerGroupOffsets("old", Set.of(orders)).all().get();
        }
        audit.detachAppender(written);
        audit.setLevel(null);
        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.matches(".*USER:operator.*\"call\":\"OffsetDelete\".*'old'.*\"allowed\":true.*"))
                .anyMatch(
                        line -> line.matches(".*USER:stranger.*\"call\":\"OffsetDelete\".*'old'.*\"allowed\":false.*"));
    }

    @Test
    void shouldSlowDownWhoExceedsALimit() throws Exception {
        client.security().createUser("busy", PASSWORD, List.of("administrator"));
        client.security().updateUser("busy", user -> user.requestsPerSecond(10));
        try (Admin busy = Admin.create(as("busy", PASSWORD))) {
            assertThat(timeOf(
                            30,
                            () -> busy.listConsumerGroupOffsets("bills").all().get()))
                    .as("requests about groups")
                    .isGreaterThan(LEAST);
        }
        client.security().updateUser("busy", user -> user.requestsPerSecond(0).publishBytesPerSecond(100_000));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(as("busy", PASSWORD), new StringSerializer(), new StringSerializer())) {
            String large = "x".repeat(20_000);
            assertThat(timeOf(
                            20,
                            () -> producer.send(new ProducerRecord<>("orders", large))
                                    .get()))
                    .as("records")
                    .isGreaterThan(LEAST);
        }
    }

    @Test
    void shouldFreeTheBuffersOfFetchesThatAreEncrypted() throws Exception {
        client.topics().create("large", 1, 1);
        client.security().createUser("bulk", PASSWORD, List.of("administrator"));
        String large = "0123456789".repeat(60_000);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(as("bulk", PASSWORD), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("large", large)).get();
        }
        var partition = new org.apache.kafka.common.TopicPartition("large", 0);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(as("bulk", PASSWORD), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(KafkaCluster.poll(consumer, 1).equals(List.of(large)))
                    .as("the same value")
                    .isTrue();
        }
        String login = Base64.getEncoder().encodeToString(("bulk:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        HttpCaller http = HttpCaller.trusting(cluster).with("Authorization", "Basic " + login);
        TestCluster.await(
                "free buffers",
                TestCluster.PATIENCE,
                () -> http.get(1, "/metrics")
                        .response()
                        .body()
                        .lines()
                        .anyMatch(line -> line.matches("holdfast_read_buffer_bytes 0(\\.0)?")));
    }

    /** {@code kafka-configs --describe --entity-type users} asks for them before it shows anything. */
    @Test
    void shouldShowLimitsAsQuotas() throws Exception {
        client.security().createUser("limited", PASSWORD, List.of("administrator"));
        client.security()
                .updateUser(
                        "limited", user -> user.publishBytesPerSecond(1_000_000).consumeBytesPerSecond(2_000_000));
        ClientQuotaFilterComponent user = ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, "limited");
        ClientQuotaEntity expected = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "limited"));
        try (Admin limited = Admin.create(as("limited", PASSWORD));
                Admin stranger = Admin.create(as("stranger", PASSWORD))) {
            for (ClientQuotaFilter filter :
                    List.of(ClientQuotaFilter.all(), ClientQuotaFilter.containsOnly(List.of(user)))) {
                assertThat(limited.describeClientQuotas(filter).entities().get())
                        .containsEntry(
                                expected, Map.of("producer_byte_rate", 1_000_000.0, "consumer_byte_rate", 2_000_000.0));
            }
            for (ClientQuotaFilterComponent other : List.of(
                    ClientQuotaFilterComponent.ofDefaultEntity(ClientQuotaEntity.USER),
                    ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, "billing"),
                    ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.CLIENT_ID))) {
                assertThat(limited.describeClientQuotas(ClientQuotaFilter.contains(List.of(other)))
                                .entities()
                                .get())
                        .isEmpty();
            }
            assertThatThrownBy(() -> stranger.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    /** As {@code kafka-configs --alter --entity-type users} does. */
    @Test
    void shouldChangeLimitsAsQuotas() throws Exception {
        client.security().createUser("ruler", PASSWORD, List.of("administrator"));
        client.security().createUser("slow", PASSWORD, List.of());
        client.security()
                .updateUser(
                        "slow",
                        user -> user.consumeBytesPerSecond(2_000_000)
                                .requestsPerSecond(30)
                                .connections(4));
        ClientQuotaEntity slow = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "slow"));
        Op produce = new Op("producer_byte_rate", 1_000_000.0);
        try (Admin ruler = Admin.create(as("ruler", PASSWORD));
                Admin stranger = Admin.create(as("stranger", PASSWORD))) {
            AlterClientQuotasOptions validateOnly = new AlterClientQuotasOptions().validateOnly(true);
            ruler.alterClientQuotas(List.of(new ClientQuotaAlteration(slow, List.of(produce))), validateOnly)
                    .all()
                    .get();
            assertThat(limits("slow")).isEqualTo(new UserLimits(0, 2_000_000, 30, 4));

            alter(ruler, slow, produce, new Op("consumer_byte_rate", null));

            assertThat(limits("slow")).isEqualTo(new UserLimits(1_000_000, 0, 30, 4));
            assertThat(ruler.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .containsEntry(slow, Map.of("producer_byte_rate", 1_000_000.0));

            ClientQuotaEntity nobody = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "nobody"));
            assertThatThrownBy(() -> alter(ruler, nobody, produce)).hasCauseInstanceOf(ResourceNotFoundException.class);
            Map<String, String> everybody = new HashMap<>();
            everybody.put(ClientQuotaEntity.USER, null);
            for (ClientQuotaEntity other : List.of(
                    new ClientQuotaEntity(everybody),
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slow")),
                    new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "slow", ClientQuotaEntity.CLIENT_ID, "a")))) {
                assertThatThrownBy(() -> alter(ruler, other, produce))
                        .hasCauseInstanceOf(InvalidRequestException.class);
            }
            for (Op wrong : List.of(new Op("request_percentage", 50.0), new Op("producer_byte_rate", 0.0))) {
                assertThatThrownBy(() -> alter(ruler, slow, wrong)).hasCauseInstanceOf(InvalidRequestException.class);
            }
            assertThatThrownBy(() -> alter(stranger, slow, produce))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThat(limits("slow")).isEqualTo(new UserLimits(1_000_000, 0, 30, 4));
        }
    }

    private static void alter(Admin admin, ClientQuotaEntity entity, Op... changes) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(changes))))
                .all()
                .get();
    }

    private static UserLimits limits(String user) {
        return client.security().users().stream()
                .filter(one -> one.name().equals(user))
                .findFirst()
                .orElseThrow()
                .limits();
    }

    private static Duration timeOf(int times, Callable<?> call) throws Exception {
        long began = System.nanoTime();
        for (int i = 0; i < times; i++) {
            call.call();
        }
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** Others could make the node keep large requests that it will refuse anyway. */
    @Test
    void shouldTakeOnlySmallRequestsBeforeTheLogin() throws Exception {
        HostAndPort address = HostAndPort.fromString(cluster.kafkaAddress(1));
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(
                null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null); // what it sends is no secret
        try (Socket socket = trusting.getSocketFactory().createSocket(address.getHost(), address.getPort())) {
            socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
            socket.getOutputStream().write(new byte[] {0, 2, 0, 0, 0, 18}); // 128 KiB will follow
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void shouldNameThePermissionThatATransactionLacks() throws Exception {
        client.topics().create("copies", 1, 1);
        client.security().createUser("warden", PASSWORD, List.of("administrator"));
        grant(Action.DESCRIBE, Permission.ResourceType.TOPIC, "copies");
        Map<String, Object> settings = as("billing", PASSWORD);
        settings.putAll(Map.of("transactional.id", "copier-1", "transaction.timeout.ms", 900_000));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThatThrownBy(producer::initTransactions).isInstanceOf(TransactionalIdAuthorizationException.class);
        }

        AclBinding write = new AclBinding(
                new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "copier-", PatternType.PREFIXED),
                new AccessControlEntry("User:billing", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        try (Admin warden = Admin.create(as("warden", PASSWORD));
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            warden.createAcls(List.of(write)).all().get();
            assertThat(warden.describeAcls(write.toFilter()).values().get()).containsExactly(write);
            producer.initTransactions();

            producer.beginTransaction();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("copies", "value"))
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            producer.abortTransaction();

            producer.beginTransaction();
            @SuppressWarnings("removal")
            ConsumerGroupMetadata foreign = new ConsumerGroupMetadata("foreign");
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(
                            Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)), foreign))
                    .isInstanceOf(GroupAuthorizationException.class);
            producer.abortTransaction();

            grant(Action.PUBLISH, Permission.ResourceType.TOPIC, "copies");
            warden.deleteAcls(List.of(write.toFilter())).all().get();
            producer.beginTransaction();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("copies", "value"))
                            .get())
                    .hasCauseInstanceOf(TransactionalIdAuthorizationException.class);
        }
    }

    @Test
    void shouldGrantAndRevokeByAcls() throws Exception {
        client.security().createUser("chief", PASSWORD, List.of("administrator"));
        AclBinding read = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED),
                new AccessControlEntry("User:stranger", "*", AclOperation.READ, AclPermissionType.ALLOW));
        try (Admin chief = Admin.create(as("chief", PASSWORD));
                Admin billing = Admin.create(as("billing", PASSWORD))) {
            chief.createAcls(List.of(read)).all().get();
            assertThat(client.security().permissions("stranger"))
                    .containsExactly(new Permission("stranger", Action.CONSUME, Permission.ResourceType.TOPIC, "ord*"));
            assertThat(chief.describeAcls(AclBindingFilter.ANY).values().get()).contains(read);
            assertThatThrownBy(() ->
                            billing.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            AclBinding denial = new AclBinding(
                    read.pattern(),
                    new AccessControlEntry("User:stranger", "*", AclOperation.READ, AclPermissionType.DENY));
            assertThatThrownBy(() -> chief.createAcls(List.of(denial)).all().get())
                    .hasCauseInstanceOf(InvalidRequestException.class);
            chief.deleteAcls(List.of(new AclBindingFilter(
                            read.pattern().toFilter(),
                            new AccessControlEntryFilter(
                                    "User:stranger", null, AclOperation.ALL, AclPermissionType.ANY))))
                    .all()
                    .get();
            assertThat(client.security().permissions("stranger")).isEmpty();
        }
    }
}
