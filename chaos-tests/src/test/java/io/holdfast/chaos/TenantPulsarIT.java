package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.PulsarCommand;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.client.QueueGroupConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.Schema;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Logins and tenants of Pulsar. */
class TenantPulsarIT extends TenantConnections {
    private static final String TOPICS = " /persistent/public/default";

    private final SecuredClients secured = new SecuredClients(cluster, tls());

    @Test
    void shouldDemandTlsAndAKey() {
        String key = client.security().createApiKey(SHOP, "for a test", null).secret();

        assertThatThrownBy(() -> new PulsarSocket(cluster.pulsarAddress(NODE), RunningCluster.PATIENCE, null, key))
                .isInstanceOf(IOException.class);
        for (String wrong : List.of("", "wrong")) {
            assertThatThrownBy(() -> secured.pulsar(wrong)).hasMessageStartingWith("AuthenticationError");
        }
        assertThat(secured.pulsarAdmin("Bearer wrong").send("GET" + TOPICS, "").statusCode())
                .isEqualTo(401);
        secured.pulsarAdmin("Bearer " + key).ok("GET" + TOPICS, "");
    }

    @Test
    void shouldServeTheJavaClientWithThePermissionsAndTheSettingsOfTheManual() throws IOException {
        for (String command : DocumentedSection.of("protocols/pulsar.md", "Use TLS and log in")
                .commands()) {
            administer(command.replace(SHOP, "till"));
        }
        String key = client.security().createApiKey("till", "for a test", null).secret();

        try (PulsarClient pulsar = PulsarClient.builder()
                        .serviceUrl("pulsar+ssl://" + cluster.pulsarAddress(NODE))
                        .tlsTrustCertsFilePath(
                                cluster.certificates().resolve("ca.crt").toString())
                        .enableTlsHostnameVerification(true)
                        .authentication(AuthenticationFactory.token(key))
                        .build();
                Consumer<byte[]> consumer = pulsar.newConsumer()
                        .topic("orders")
                        .subscriptionName("billing")
                        .subscribe();
                Producer<byte[]> producer = pulsar.newProducer().topic("orders").create()) {
            producer.send("order 1".getBytes(ISO_8859_1));

            assertThat(consumer.receiveAsync().thenApply(message -> new String(message.getValue(), ISO_8859_1)))
                    .succeedsWithin(RunningCluster.PATIENCE)
                    .isEqualTo("order 1");
        }
    }

    @Test
    void shouldKeepTopicsAndSubscriptionsApart() throws IOException {
        PulsarSocket bank = keep(secured.pulsar(client, BANK));
        PulsarSocket shop = keep(secured.pulsar(client, SHOP));
        long consumer = bank.subscribe("bank.payments", "bank.s");
        bank.publish("bank.payments", "first");
        shop.publish("shop.payments", "own");
        PulsarCommand withSubscription = PulsarCommand.producer(1, "shop.payments");
        withSubscription.command().getProducer().setInitialSubscriptionName("bank.s");

        for (String topic : List.of("bank.payments", "bank.absent")) {
            assertThat(List.of(
                            PulsarCommand.producer(1, topic),
                            PulsarCommand.subscribe(1, topic, "bank.s"),
                            PulsarCommand.subscribe(1, topic, "shop.s"),
                            PulsarCommand.reader(1, topic),
                            PulsarCommand.subscribe(1, "shop.payments", "bank.s"),
                            withSubscription))
                    .map(request -> shop.ask(request).summary())
                    .allMatch(answer -> answer.startsWith("AuthorizationError"));
        }
        PulsarCommand list = PulsarCommand.of(Type.GET_TOPICS_OF_NAMESPACE);
        list.command().setGetTopicsOfNamespace().setRequestId(1).setNamespace("public/default");
        assertThat(shop.ask(list)
                        .command()
                        .getGetTopicsOfNamespaceResponse()
                        .getTopicsList()
                        .toString())
                .contains("shop.payments")
                .doesNotContain(BANK);

        bank.publish("bank.payments", "second");
        assertThat(List.of(
                        bank.ask(PulsarCommand.flow(consumer, 2)).body(),
                        bank.next().body()))
                .containsExactly("first", "second");
    }

    @Test
    void shouldDemandPermissionsToSubscribeAndUnsubscribeInAPartition() throws IOException {
        client.topics().create("guarded", 2, 1);
        client.queueGroups()
                .create(
                        "guarded",
                        "s",
                        QueueGroupConfig.builder()
                                .excludedPartitions(List.of(1))
                                .build());
        client.security().createUser("worker", PASSWORD, List.of());
        administer("holdfast permission grant worker consume guarded --group s");
        PulsarSocket worker = keep(secured.pulsar(client, "worker"));
        PulsarCommand unsubscribe = PulsarCommand.of(Type.UNSUBSCRIBE);
        unsubscribe
                .command()
                .setUnsubscribe()
                .setRequestId(1)
                .setConsumerId(worker.subscribe("guarded-partition-0", "s"));

        assertThat(List.of(unsubscribe, PulsarCommand.subscribe(2, "guarded-partition-1", "s")))
                .map(request -> worker.ask(request).summary())
                .allMatch(answer -> answer.startsWith("AuthorizationError"));
    }

    @Test
    void shouldDeliverToAUserWithARateLimit() throws IOException {
        client.security().updateUser(SHOP, user -> user.consumeBytesPerSecond(1_000_000));
        try (PulsarSocket shop = secured.pulsar(client, SHOP)) {
            long consumer = shop.subscribe("shop.limited", "shop.s");
            shop.publish("shop.limited", "a");

            assertThat(shop.ask(PulsarCommand.flow(consumer, 1)).body()).isEqualTo("a");
        } finally {
            client.security().updateUser(SHOP, user -> user.consumeBytesPerSecond(0));
        }
    }

    @Test
    void shouldAnswerAlikeForAForeignTopicAndAMissingOne() throws IOException {
        PulsarSocket bank = keep(secured.pulsar(client, BANK));
        PulsarSocket shop = keep(secured.pulsar(client, SHOP));
        PulsarCommand typed = PulsarCommand.producer(1, "bank.exists");
        typed.command()
                .getProducer()
                .setSchema()
                .setName("text")
                .setType(Schema.Type.String)
                .setSchemaData(new byte[0]);
        bank.ask(typed).expect(Type.PRODUCER_SUCCESS);

        for (Type type : List.of(Type.PARTITIONED_METADATA, Type.GET_SCHEMA)) {
            assertThat(answer(shop, type, "bank.exists")).isEqualTo(answer(shop, type, "bank.absent"));
            assertThat(answer(bank, type, "bank.exists")).isNotEqualTo(answer(bank, type, "bank.absent"));
        }
    }

    private static String answer(PulsarSocket socket, Type type, String topic) throws IOException {
        PulsarCommand request = PulsarCommand.of(type);
        BaseCommand command = request.command();
        if (type == Type.GET_SCHEMA) {
            command.setGetSchema().setRequestId(1).setTopic(topic);
        } else {
            command.setPartitionMetadata().setRequestId(1).setTopic(topic).setMetadataAutoCreationEnabled(false);
        }
        BaseCommand answer = socket.ask(request).command();
        return new String(new BaseCommand().copyFrom(answer).toByteArray(), ISO_8859_1).replace(topic, "");
    }

    @Test
    void shouldKeepTopicsApartInTheAdminApi() {
        RegistryCaller bank = secured.pulsarAdmin(basic(BANK));
        RegistryCaller shop = secured.pulsarAdmin(basic(SHOP));
        assertThat(bank.send("PUT" + TOPICS + "/bank.parts/partitions", 2).statusCode())
                .isEqualTo(204);
        assertThat(shop.send("PUT" + TOPICS + "/shop.parts/partitions", 2).statusCode())
                .isEqualTo(204);

        SoftAssertions each = new SoftAssertions();
        Map.of(
                        "PUT *",
                        "",
                        "DELETE *",
                        "",
                        "GET */partitions",
                        "",
                        "PUT */partitions",
                        "3",
                        "POST */partitions",
                        "3",
                        "DELETE */partitions",
                        "",
                        "GET */retention",
                        "",
                        "POST */retention",
                        "{'retentionTimeInMinutes':1,'retentionSizeInMB':-1}",
                        "POST */deduplicationEnabled",
                        "true")
                .forEach((call, body) -> each.assertThat(shop.send(call.replace(" *", TOPICS + "/bank.parts"), body)
                                .statusCode())
                        .as(call)
                        .isIn(403, 404)
                        .isEqualTo(shop.send(call.replace(" *", TOPICS + "/bank.absent"), body)
                                .statusCode()));
        each.assertAll();

        for (String list : List.of(TOPICS, TOPICS + "/partitioned")) {
            assertThat(shop.ok("GET" + list, "").toString())
                    .contains("shop.parts")
                    .doesNotContain(BANK);
        }
        assertThat(bank.ok("GET" + TOPICS + "/bank.parts/partitions", "")
                        .get("partitions")
                        .asInt())
                .isEqualTo(2);
    }
}
