package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SeekTarget;
import io.holdfast.node.gateway.kafka.wire.KafkaApi;
import java.io.IOException;
import java.net.Socket;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each request at each version that the gateway announces: the response can be encoded, and a refusal is in it. */
class KafkaVersionsIT extends HealthyCluster {
    private static final String PASSWORD = "correct horse battery";
    private static final String TOPIC = "orders";
    private static final String GROUP = "bills";

    /** These need no permission, or leave out what the user may not see. */
    private static final Set<KafkaApi> NOT_REFUSED = EnumSet.of(
            KafkaApi.API_VERSIONS, KafkaApi.LIST_GROUPS, KafkaApi.LIST_TRANSACTIONS, KafkaApi.DESCRIBE_CLUSTER);

    private static Uuid topicId = Uuid.ZERO_UUID;

    @BeforeAll
    static void start() throws Exception {
        shareSecured(1, List.of(RunningCluster.KAFKA));
        client.topics().create(TOPIC, 1, 1);
        client.consumerGroups().create(GROUP, ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek(GROUP, List.of(new SeekTarget(TOPIC, 0, Position.earliest(), "")));
        client.queueGroups().create(TOPIC, GROUP, QueueGroupConfig.builder().build());
        client.security().createUser("stranger", PASSWORD, List.of());
        client.security().createUser("root", PASSWORD, List.of("administrator"));
        try (Socket root = login("root")) {
            topicId =
                    (Uuid) ((Struct) call(root, KafkaApi.METADATA, 12, Map.of()).getArray("topics")[0]).get("topic_id");
        }
    }

    @ParameterizedTest
    @EnumSource(KafkaApi.class)
    void shouldSayARefusalInEveryVersion(KafkaApi api) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        // Everybody may find the coordinator of a group, and open a producer. A transactional id needs a permission.
        Map<String, Object> refused = Map.of("key_type", 1, "transactional_id", "transaction");
        for (int version = Math.max(api.oldest, ApiKeys.forId(api.key).oldestVersion());
                version <= api.newest;
                version++) {
            boolean cannotFail = NOT_REFUSED.contains(api)
                    || (api == KafkaApi.FIND_COORDINATOR && version == 0)
                    || (api == KafkaApi.DESCRIBE_LOG_DIRS && version < 3);
            try (Socket stranger = login("stranger")) {
                Set<Short> errors =
                        KafkaSchemas.errors(call(stranger, api, version, api == KafkaApi.PRODUCE ? Map.of() : refused));
                softly.assertThat(errors.isEmpty())
                        .as("version %d has the errors %s", version, errors)
                        .isEqualTo(cannotFail);
            }
        }
        softly.assertAll();
    }

    /** A response with a field that its version lacks would close the connection. */
    @ParameterizedTest
    @EnumSource(
            value = KafkaApi.class,
            mode = EnumSource.Mode.MATCH_NONE,
            names = {"SASL_.*"})
    void shouldAnswerAnAdministratorInEveryVersion(KafkaApi api) throws Exception {
        boolean deletes = api.name().startsWith("DELETE_") || api.name().startsWith("ALTER_USER");
        try (Socket root = login("root")) {
            for (int version = Math.max(api.oldest, ApiKeys.forId(api.key).oldestVersion());
                    version <= api.newest;
                    version++) {
                Map<String, Object> names = deletes
                        ? Map.of("", "absent", "topic_id", Uuid.ZERO_UUID)
                        : Map.of("group_id", api + "-" + version, "group_instance_id", "instance");
                assertThat(KafkaSchemas.errors(call(root, api, version, names)))
                        .as("version %d", version)
                        .doesNotContain(Errors.UNKNOWN_SERVER_ERROR.code());
            }
        }
    }

    @Test
    void shouldShowOffsetsToThoseWhoMayDescribe() throws Exception {
        client.security().createUser("monitor", PASSWORD, List.of());
        try (Socket monitor = login("monitor")) {
            for (int version = 1; version <= KafkaApi.OFFSET_FETCH.newest; version++) {
                assertThat(KafkaSchemas.errors(call(monitor, KafkaApi.OFFSET_FETCH, version, Map.of())))
                        .as("version %d", version)
                        .containsExactly(Errors.GROUP_AUTHORIZATION_FAILED.code());
            }
            client.security()
                    .grant(List.of(new Permission("monitor", Action.DESCRIBE, Permission.ResourceType.GROUP, GROUP)));
            for (int version = 1; version <= KafkaApi.OFFSET_FETCH.newest; version++) {
                assertThat(KafkaSchemas.errors(call(monitor, KafkaApi.OFFSET_FETCH, version, Map.of())))
                        .as("version %d", version)
                        .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
            client.security()
                    .grant(List.of(new Permission("monitor", Action.DESCRIBE, Permission.ResourceType.TOPIC, TOPIC)));
            assertThat(KafkaSchemas.errors(call(monitor, KafkaApi.OFFSET_FETCH, 2, Map.of())))
                    .isEmpty();
        }
    }

    @Test
    void shouldRefuseWhatItCannotStore() throws Exception {
        try (Socket root = login("root")) {
            assertThat(KafkaSchemas.errors(
                            call(root, KafkaApi.ALTER_SHARE_GROUP_OFFSETS, 0, Map.of("start_offset", 500))))
                    .containsExactly(Errors.OFFSET_OUT_OF_RANGE.code());
            assertThat(KafkaSchemas.errors(call(root, KafkaApi.OFFSET_COMMIT, 2, Map.of("group_id", ""))))
                    .containsExactly(Errors.INVALID_GROUP_ID.code());
        }
    }

    @Test
    void shouldKeepTheLeaderEpochOfAnOffset() throws Exception {
        try (Socket root = login("root")) {
            call(
                    root,
                    KafkaApi.OFFSET_COMMIT,
                    6,
                    Map.of(
                            "group_id",
                            "epochs",
                            "member_id",
                            "",
                            "generation_id_or_member_epoch",
                            -1,
                            "committed_leader_epoch",
                            7));

            assertThat(call(root, KafkaApi.OFFSET_FETCH, 5, Map.of("group_id", "epochs"))
                            .toString())
                    .contains("committed_leader_epoch=7");
        }
    }

    private static Socket login(String user) throws IOException {
        return KafkaSchemas.login(cluster, user, PASSWORD);
    }

    private static Struct call(Socket socket, KafkaApi api, int version, Map<String, Object> more) throws IOException {
        Map<String, Object> values = new HashMap<>(Map.of(
                "",
                TOPIC,
                "topic_id",
                topicId,
                "acks",
                1,
                "resource_type",
                2,
                "max_records",
                1,
                "max_bytes",
                1,
                "timeout_ms",
                10_000,
                "response_partition_limit",
                10));
        List.of("group_id", "group_ids", "groups", "groups_names")
                .forEach(field -> values.put(field, more.getOrDefault("", GROUP)));
        values.put("member_id", "member");
        values.put("endpoint_type", 1);
        values.putAll(more);
        ApiKeys key = ApiKeys.forId(api.key);
        return KafkaSchemas.exchange(
                socket,
                key,
                (short) version,
                KafkaSchemas.request(key.messageType.requestSchemas()[version], values));
    }
}
