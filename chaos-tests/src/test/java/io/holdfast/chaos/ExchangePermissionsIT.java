package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.gateway.AuditLines;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** No exchange, binding or declaration takes a user further than its permissions do. */
class ExchangePermissionsIT extends HealthyCluster {
    private static final AtomicInteger USERS = new AtomicInteger();

    private static HttpCaller administrator;

    private final String name = "user" + USERS.incrementAndGet();
    private final HttpCaller user = newUser(name, List.of());

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        administrator = newUser("boss", List.of("administrator"));
    }

    private static HttpCaller newUser(String name, List<String> roles) {
        client.security().createUser(name, null, roles);
        return HttpCaller.trusting(cluster)
                .with(
                        "Authorization",
                        "Bearer "
                                + client.security().createApiKey(name, "", null).secret());
    }

    private static HttpCaller.Answer post(HttpCaller caller, String path, String json) {
        return caller.post(1, path, json.replace('\'', '"'));
    }

    private static void prepare(String path, String json) {
        HttpCaller.Answer answer = post(administrator, path, json);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    }

    /** @param permission as {@code ACTION TYPE RESOURCE} */
    private void grant(String permission) {
        String[] words = permission.split(" ", -1);
        prepare(
                "/v1/permissions:grant",
                "{'permissions': [{'grantee': '%s', 'action': '%s', 'resourceType': '%s', 'resource': '%s'}]}"
                        .formatted(name, words[0], words[1].toUpperCase(Locale.ROOT), words[2]));
    }

    /** The request is refused for each of these permissions in turn, and succeeds with the last. */
    private void assertNeeds(String path, String json, String... permissions) {
        for (String permission : permissions) {
            HttpCaller.Answer refused = post(user, path, json);
            assertThat(refused.status()).as(refused.response().body()).isEqualTo(403);
            assertThat(refused.json().get("detail").asString().replace("'", "")).endsWith("may not " + permission);
            grant(permission);
        }
        HttpCaller.Answer answer = post(user, path, json);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    }

    @Test
    void shouldListThePermissionsOnExchangesAndSubjects() {
        grant("publish exchange /listed");
        grant("publish subject listed.*");

        assertThat(administrator
                        .get(1, "/v1/permissions?grantee=" + name)
                        .json()
                        .findValuesAsString("resource"))
                .containsExactlyInAnyOrder("/listed", "listed.*");
    }

    @Test
    void shouldNotOpenAForeignTopicToAQueueWithItsName() {
        client.topics().create("salaries", 1, 1);

        assertNeeds(
                "/v1/queues",
                "{'declaration': {'name': 'salaries', 'durable': true}}",
                "create topic salaries",
                "consume topic salaries",
                "create group declared");
        assertNeeds("/v1/exchanges:publish", "{'routingKey': 'salaries'}", "publish topic salaries");
        assertNeeds("/v1/queues/salaries:purge", "{}", "consume group declared");
    }

    private void grantAllQueues() {
        for (String action : List.of("create", "delete", "publish", "consume", "alter")) {
            grant(action + " queue /*");
        }
    }

    private int status(String method, String path) {
        return user.send(method, 1, path, "", "").status();
    }

    @Test
    void shouldOpenQueuesWithTheirTopicsGroupsAndDeadLetters() {
        grantAllQueues();

        assertNeeds("/v1/queues", "{'declaration': {'name': 'own', 'arguments': {'x-dead-letter-exchange': ''}}}");
        assertNeeds("/v1/exchanges:publish", "{'routingKey': 'own'}");
        assertNeeds("/v1/queues/own:purge", "{}");
        assertNeeds("/v1/topics/own/queueGroups/declared/deadLetters:count", "{}");
        assertThat(status("GET", "/v1/topics/own/queueGroups/declared")).isEqualTo(200);
        assertThat(status("DELETE", "/v1/queues/own")).isEqualTo(200);

        client.topics().create("own", 1, 1);
        assertThat(status("GET", "/v1/topics/own")).as("a later topic").isEqualTo(403);
    }

    @Test
    void shouldOpenNoOtherTopicToPermissionsOnQueues() {
        client.topics().create("payments", 1, 1);
        prepare("/v1/topics/payments/queueGroups", "{'name': 'audit'}");
        grantAllQueues();

        for (String queue : List.of("payments", "payments::audit", "holdfast-mqtt", "holdfast-schemas")) {
            String declaration = "{'declaration': {'name': '" + queue + "', 'durable': true}, 'ownTopic': true}";
            assertThat(post(user, "/v1/queues", declaration).status()).as(queue).isEqualTo(403);
        }
        assertThat(post(user, "/v1/topics", "{'name': 'unborn'}").status()).isEqualTo(403);

        prepare("/v1/queues", "{'declaration': {'name': 'payments', 'durable': true}}");
        assertThat(status("GET", "/v1/topics/payments/partitions/0/records?start=earliest"))
                .isEqualTo(403);
        assertThat(status("DELETE", "/v1/topics/payments")).isEqualTo(403);
        assertThat(post(user, "/v1/exchanges:publish", "{'routingKey': 'payments'}")
                        .status())
                .isEqualTo(403);
        grant("consume topic payments");
        assertThat(status("GET", "/v1/topics/payments/queueGroups/declared")).isEqualTo(403);
    }

    /** Version 0.4 stored {@code --queue} as these permissions on topics and on the group. */
    @Test
    void shouldGiveNoMoreThanBeforeForThePermissionsOfVersion04() {
        for (String queue : List.of("old", "older", "kept")) {
            prepare("/v1/queues", "{'declaration': {'name': '" + queue + "', 'durable': true}}");
        }
        client.topics().create("kept.plain", 1, 1);
        grant("consume topic old");
        grant("publish topic kept*");
        assertNeeds("/v1/queues/old:purge", "{}", "consume group declared");

        List<String> allowed = new ArrayList<>();
        for (String resource : List.of("old", "older", "old.declared.dlq", "kept", "kept.plain", "declared", "*")) {
            for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
                EnumSet.complementOf(EnumSet.of(Action.DESCRIBE)).stream()
                        .filter(action -> client.security()
                                .check(name, action, type, resource)
                                .isAllowed())
                        .forEach(action -> allowed.add(action + " " + type + " " + resource));
            }
        }

        assertThat(allowed)
                .containsExactly(
                        "CONSUME TOPIC old",
                        "PUBLISH TOPIC kept",
                        "PUBLISH TOPIC kept.plain",
                        "CONSUME GROUP declared");
    }

    @Test
    void shouldAskForAQueueThatHasTheNameOfALaterGroup() {
        String declaration = "{'declaration': {'name': 'late::readers', 'autoDelete': true}}";
        prepare("/v1/queues", declaration);
        client.topics().create("late", 1, 1);
        prepare("/v1/topics/late/queueGroups", "{'name': 'readers'}");

        assertNeeds("/v1/queues", declaration, "create topic late_-3A_-3Areaders");
    }

    /** It would be stored as a question mark, under the permissions of another name. */
    @Test
    void shouldRefuseANameWithHalfACharacter() {
        String exchange = "{'exchange': {'name': 'half\\ud800', 'type': 'direct'}}";

        assertThat(post(administrator, "/v1/exchanges", exchange).status()).isEqualTo(400);
    }

    @Test
    void shouldAskForBothEndsOfABinding() {
        prepare("/v1/queues", "{'declaration': {'name': 'listener', 'autoDelete': true}}");

        assertNeeds(
                "/v1/bindings",
                "{'source': 'amq.topic', 'queue': 'listener', 'key': 'orders.#'}",
                "consume exchange /amq.topic",
                "consume subject orders.>",
                "consume subject orders",
                "publish topic listener");
    }

    @Test
    void shouldAskForWhereRestsAndDeadLettersGo() {
        assertNeeds(
                "/v1/exchanges",
                "{'exchange': {'name': 'front', 'type': 'direct', 'arguments': {'alternate-exchange': 'rest'}}}",
                "create exchange /front",
                "consume exchange /front",
                "publish exchange /rest");
        assertNeeds(
                "/v1/queues",
                "{'declaration': {'name': 'retry', 'arguments': {'x-dead-letter-exchange': ''}}}",
                "create topic retry",
                "consume topic retry",
                "publish topic *");
    }

    @Test
    void shouldAskForTheDeadLetterExchangeOfAnyGroup() {
        client.topics().create("jobs", 1, 1);

        assertNeeds(
                "/v1/topics/jobs/queueGroups",
                "{'name': 'workers', 'config': {'deadLetterExchange': {'exchange': 'failed'}}}",
                "consume topic jobs",
                "create group workers",
                "publish exchange /failed");
        grant("alter group workers");
        String other = "{\"deadLetterExchange\": {\"exchange\": \"other\"}}";
        assertThat(user.send("PATCH", 1, "/v1/topics/jobs/queueGroups/workers", "application/json", other)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void shouldAskToWriteAndToReadAChosenDeadLetterTopic() {
        client.topics().create("mails", 1, 1);
        client.topics().create("bounces", 1, 1);

        assertNeeds(
                "/v1/topics/mails/queueGroups",
                "{'name': 'senders', 'config': {'deadLetterTopic': 'bounces'}}",
                "consume topic mails",
                "create group senders",
                "publish topic bounces");
        assertNeeds(
                "/v1/topics/mails/queueGroups/senders/deadLetters:count",
                "{}",
                "consume topic mails.senders.dlq",
                "consume topic bounces");
    }

    @Test
    void shouldAuditChangesThatLast() {
        for (String permission :
                List.of("create topic audited*", "publish topic audited*", "consume exchange /amq.fanout")) {
            grant(permission);
        }
        try (AuditLines audit = new AuditLines()) {
            for (String queue : List.of("audited", "audited", "audited-briefly")) {
                boolean isTemporary = queue.endsWith("briefly");
                assertNeeds(
                        "/v1/queues", "{'declaration': {'name': '" + queue + "', 'autoDelete': " + isTemporary + "}}");
                assertNeeds("/v1/bindings", "{'source': 'amq.fanout', 'queue': '" + queue + "'}");
            }

            assertThat(audit.take(name))
                    .containsExactly(
                            "DeclareQueue allowed [\"create topic 'audited'\"]",
                            "Bind allowed [\"consume exchange '/amq.fanout'\",\"publish topic 'audited'\"]");
        }
    }

    @Test
    void shouldShowAndChangeOnlyWhatTheUserMay() {
        prepare("/v1/namespaces", "{'name': 'shop'}");
        prepare("/v1/namespaces", "{'name': 'shop.eu'}");
        for (String namespace : List.of("shop", "shop.eu")) {
            prepare(
                    "/v1/queues",
                    "{'declaration': {'namespace': '" + namespace + "', 'name': 'q', 'autoDelete': true}}");
            prepare("/v1/bindings", "{'namespace': '" + namespace + "', 'source': 'amq.direct', 'queue': 'q'}");
        }
        grant("describe exchange shop/*");
        grant("describe topic _ns.shop.*");

        for (String list : List.of("exchanges", "queues", "bindings")) {
            assertThat(user.get(1, "/v1/" + list).json().findValuesAsString("namespace"))
                    .containsOnly("shop");
        }
        assertThat(user.get(1, "/v1/namespaces").json().get("names")).hasToString("[\"shop\"]");
        for (String path : List.of("namespaces/shop", "queues/q?namespace=shop", "queues/none", "exchanges/none")) {
            assertThat(user.send("DELETE", 1, "/v1/" + path, "", "").status())
                    .as(path)
                    .isEqualTo(403);
        }
        assertThat(post(user, "/v1/namespaces", "{'name': 'mine'}").status()).isEqualTo(403);
    }
}
