package io.holdfast.chaos;

import static io.holdfast.chaos.TenantTable.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.SubscriberGrpc;
import io.grpc.MethodDescriptor;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Two tenants make every call of the API, of Kafka and of Pub/Sub. The lists of calls come from the definitions of the protocols, so a new
 * call fails here until its {@link TenantTable} has a row.
 */
class TenantCallsIT extends TwoTenants {
    private static final Map<String, MethodDescriptor<?, ?>> PUB_SUB = byName(Iterables.concat(
            PublisherGrpc.getServiceDescriptor().getMethods(),
            SubscriberGrpc.getServiceDescriptor().getMethods()));

    static Map<String, MethodDescriptor<?, ?>> byName(Iterable<MethodDescriptor<?, ?>> methods) {
        return Maps.uniqueIndex(methods, MethodDescriptor::getBareMethodName);
    }

    /** For the protocols that cannot declare a queue. */
    @BeforeAll
    static void declareQueues() {
        for (String tenant : List.of(SHOP, BANK)) {
            post(tenant, "/v1/queues", "{declaration:{namespace:'" + tenant + "',name:'inbox',durable:true}}");
        }
    }

    private static HttpCaller http(String user) {
        return HttpCaller.trusting(cluster).with("Authorization", basic(user));
    }

    private static JsonNode post(String user, String path, String request) {
        HttpCaller.Answer answer = http(user).post(NODE, path, json(request).toString());
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    @Test
    void shouldSeparateTenantsOverGrpc() throws Exception {
        assertSeparatedOverGrpc(new TenantTable("api.txt", "grpc"), byName(EveryCallIT.calls()));
    }

    @Test
    void shouldSeparateTenantsOverHttp() throws Exception {
        TenantHttpCalls calls = new TenantHttpCalls(cluster, byName(EveryCallIT.calls()));

        assertThat(new TenantTable("api.txt", "first").run(calls)).isEmpty();
        calls.takeLastRoutes();
        assertThat(new TenantTable("api.txt", "last").run(calls)).isEmpty();

        assertThat(calls.unusedRoutes()).isEmpty();
    }

    @Test
    void shouldSeparateTenantsOverPubSub() throws IOException {
        assertSeparatedOverGrpc(new TenantTable("pubsub.txt", "pubsub"), PUB_SUB);
    }

    @Test
    void shouldSeparateTenantsOverPubSubWithRest() throws IOException {
        TenantHttpCalls calls = new TenantHttpCalls(cluster, PUB_SUB);

        assertThat(new TenantTable("pubsub.txt", "rest").run(calls)).isEmpty();

        assertThat(calls.unusedRoutes()).isEmpty();
    }

    private static void assertSeparatedOverGrpc(TenantTable table, Map<String, MethodDescriptor<?, ?>> methods)
            throws IOException {
        assertThat(table.calls()).containsExactlyInAnyOrderElementsOf(methods.keySet());
        try (TenantGrpcCalls calls = new TenantGrpcCalls(cluster, methods)) {
            assertThat(table.run(calls)).isEmpty();
        }
    }

    @Test
    void shouldSeparateTenantsOverKafka() throws IOException {
        TenantTable table = new TenantTable("kafka.txt", "kafka");
        assertThat(table.calls())
                .map(KafkaApi::valueOf)
                .containsExactlyInAnyOrderElementsOf(
                        EnumSet.complementOf(EnumSet.of(KafkaApi.SASL_HANDSHAKE, KafkaApi.SASL_AUTHENTICATE)));

        try (TenantKafkaCalls calls = new TenantKafkaCalls(cluster)) {
            assertThat(table.run(calls)).isEmpty();
        }
    }

    @Test
    void shouldSeparateTenantsOverTheRestApiOfSchemas() {
        RegistryCaller shop = RegistryCaller.secured(cluster, tls(), basic(SHOP));
        RegistryCaller bank = RegistryCaller.secured(cluster, tls(), basic(BANK));
        JsonNode schema = RegistryCaller.schema("JSON", "{'title':'bank'}");
        int id = bank.register("bank.typed-value", schema);
        shop.register("shop.typed-value", RegistryCaller.schema("JSON", "{'title':'shop'}"));

        for (String subject : List.of("bank.typed-value", "bank.absent-value")) {
            for (String request : List.of(
                    "POST /subjects/S",
                    "POST /subjects/S/versions",
                    "POST /compatibility/subjects/S/versions",
                    "GET /subjects/S/versions",
                    "GET /subjects/S/versions/1",
                    "GET /subjects/S/versions/1/referencedby",
                    "GET /config/S",
                    "DELETE /subjects/S",
                    "DELETE /config/S",
                    "DELETE /mode")) {
                shop.expectError(request.replace("/S", "/" + subject), schema, 40301);
            }
        }
        for (String part : List.of("", "/schema", "/subjects", "/versions")) {
            assertThat(bank.ok("GET /schemas/ids/" + id + part, "").toString()).contains(BANK);
            shop.expectError("GET /schemas/ids/" + id + part, "", 40301);
        }
        for (String list : List.of("GET /subjects", "GET /schemas")) {
            assertThat(shop.ok(list, "").toString()).contains("shop.typed").doesNotContain("bank.typed");
        }
    }

    @Test
    void shouldSeparateThePagesThatAreNoCalls() throws IOException {
        List.of(SHOP, BANK).forEach(tenant -> client.topics().create(tenant + ".followed", 1, 1));
        HttpCaller shop = http(SHOP);

        for (String path : List.of("/v1/topics/shop.followed/records", "/v1/messages?subjects=shop.followed")) {
            shop.follow(NODE, path).close();
            assertThatThrownBy(() -> shop.follow(NODE, path.replace(SHOP, BANK)))
                    .hasMessageStartingWith("status 403");
        }
        for (String path : List.of("/v1/messages?subjects=%3E", "/v1/cluster/events", "/metrics")) {
            assertThatThrownBy(() -> shop.follow(NODE, path)).hasMessageStartingWith("status 403");
        }
        assertThat(shop.get(NODE, "/v1/session").response().body())
                .contains(SHOP)
                .doesNotContain(BANK);
    }

    @Test
    void shouldKeepOthersOutOfAClassicGroupWithASharedName() throws IOException {
        String member =
                "group_id:'declared',protocol_type:'consumer',name:'range',session_timeout_ms:600000,rebalance_timeout_ms:600000";
        JsonNode join = json("{" + member + ",member_id:'teller',metadata:'bank.accounts'}");
        JsonNode leave = json("{group_id:'declared',member_id:'teller'}");
        JsonNode describe = json("{groups:'declared'}");
        try (TenantKafkaCalls kafka = new TenantKafkaCalls(cluster)) {
            RunningCluster.await(
                    "the join",
                    RunningCluster.PATIENCE,
                    () -> kafka.send(BANK, "FIND_COORDINATOR", json("{coordinator_keys:'declared'}"))
                                    .errors()
                                    .isEmpty()
                            && kafka.send(BANK, "JOIN_GROUP", join).errors().isEmpty());

            try {
                assertThat(kafka.send(SHOP, "DESCRIBE_GROUPS", describe).toString())
                        .doesNotContain("teller", BANK);
                assertThat(kafka.send(SHOP, "LEAVE_GROUP", leave).errors()).isEqualTo("GROUP_AUTHORIZATION_FAILED");
                assertThat(kafka.send(SHOP, "JOIN_GROUP", join).errors()).isEqualTo("GROUP_AUTHORIZATION_FAILED");
                assertThat(kafka.send(BANK, "DESCRIBE_GROUPS", describe).toString())
                        .contains("teller", "bank.accounts");
            } finally {
                kafka.send(BANK, "LEAVE_GROUP", leave);
            }
        }
    }

    @Test
    void shouldNotNameTheTopicOfAHiddenSnapshot() {
        post(BANK, "/v1/snapshots", "{name:'plain',topic:'_ns.bank.inbox',group:'declared'}");

        for (String method : List.of("GET", "DELETE")) {
            assertThat(http(SHOP)
                            .send(method, NODE, "/v1/snapshots/plain", "", "")
                            .response()
                            .body())
                    .contains("PERMISSION_DENIED")
                    .doesNotContain(BANK);
        }
    }

    @Test
    void shouldNotTakeAPublishedRecordForADeadLetter() {
        List.of("bank.payments", "bank.failed").forEach(topic -> client.topics().create(topic, 1, 1));
        post(BANK, "/v1/topics/bank.payments/queueGroups", "{name:'bank.book',config:{deadLetterTopic:'bank.failed'}}");
        String letter =
                "{records:[{subject:'bank.failed',value:'forged',headers:[{name:'holdfast-dlq-topic',value:'bank.payments'},"
                        + "{name:'holdfast-dlq-group',value:'bank.book'}]}]}";

        for (String path :
                List.of("/v1/topics/bank.failed/records", "/v1/messages", "/v1/topics/bank.payments/records")) {
            post(BANK, path, letter);
        }

        HttpCaller bank = http(BANK);
        assertThat(bank.get(NODE, "/v1/topics/bank.payments/queueGroups/bank.book/deadLetters")
                        .response()
                        .body())
                .contains("bank.failed")
                .doesNotContain("forged");
        String records = "/partitions/0/records?start=earliest";
        assertThat(bank.get(NODE, "/v1/topics/bank.failed" + records).json().findValuesAsString("name"))
                .filteredOn(name -> name.contains("dlq"))
                .containsExactly(
                        "producer-dlq-topic", "producer-dlq-group", "producer-dlq-topic", "producer-dlq-group");
        assertThat(bank.get(NODE, "/v1/topics/bank.payments" + records).json().findValuesAsString("name"))
                .contains("holdfast-dlq-topic", "holdfast-dlq-group");
    }
}
