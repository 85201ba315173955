package io.holdfast.node.gateway.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions.Acl;
import io.holdfast.v1.Action;
import io.holdfast.v1.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaPermissionsTest {
    private static Acl acl(PatternType pattern, String resource) {
        return new Acl(
                ResourceType.TOPIC.code(),
                resource,
                pattern.code(),
                "User:anna",
                "*",
                AclOperation.READ.code(),
                KafkaPermissions.ALLOW);
    }

    private static List<Permission> alone(Acl acl) {
        return KafkaPermissions.permissions(acl, Set.of(acl), held -> false);
    }

    private static Acl acl(ResourceType type, String resource, String principal, String host, AclOperation operation) {
        return new Acl(
                type.code(),
                resource,
                PatternType.LITERAL.code(),
                principal,
                host,
                operation.code(),
                KafkaPermissions.ALLOW);
    }

    private static Acl acl(ResourceType type, AclOperation operation) {
        return acl(type, "kafka-cluster", "User:anna", "*", operation);
    }

    /** The actions that an ACL grants; empty if it is refused. */
    private static String granted(Acl acl, Set<Acl> together) {
        try {
            return KafkaPermissions.permissions(acl, together, held -> false).stream()
                    .map(one -> one.getAction().name().substring("ACTION_".length()))
                    .sorted()
                    .collect(Collectors.joining(" "));
        } catch (Refusal refused) {
            return "";
        }
    }

    @Test
    void shouldAcceptAloneOnlyOperationsThatAllowAsMuchInKafka() {
        List<String> accepted = new ArrayList<>();
        for (ResourceType type : ResourceType.values()) {
            for (AclOperation operation : AclOperation.values()) {
                String actions = granted(acl(type, operation), Set.of(acl(type, operation)));
                if (!actions.isEmpty()) {
                    accepted.add(type + " " + operation + ": " + actions);
                }
            }
        }
        assertThat(accepted)
                .containsExactlyInAnyOrder(
                        "TOPIC ALL: ALTER CONSUME CREATE DELETE DESCRIBE PUBLISH",
                        "TOPIC READ: CONSUME",
                        "TOPIC WRITE: PUBLISH",
                        "TOPIC CREATE: CREATE",
                        "TOPIC DELETE: DELETE",
                        "TOPIC DESCRIBE: DESCRIBE",
                        "GROUP ALL: ALTER CONSUME CREATE DELETE DESCRIBE",
                        "GROUP READ: CONSUME",
                        "GROUP DELETE: DELETE",
                        "GROUP DESCRIBE: DESCRIBE",
                        "CLUSTER ALL: ALTER DESCRIBE OPERATE",
                        "CLUSTER ALTER: ALTER",
                        "CLUSTER DESCRIBE: DESCRIBE",
                        "TRANSACTIONAL_ID ALL: ALTER DESCRIBE PUBLISH",
                        "TRANSACTIONAL_ID WRITE: PUBLISH",
                        "TRANSACTIONAL_ID ALTER: ALTER",
                        "TRANSACTIONAL_ID DESCRIBE: DESCRIBE");
    }

    @ParameterizedTest
    @CsvSource({
        "TOPIC,ALTER,ALTER_CONFIGS,ALTER",
        "TOPIC,ALTER_CONFIGS,ALTER,ALTER",
        "TOPIC,ALTER_CONFIGS,DELETE,''",
        "TOPIC,DESCRIBE_CONFIGS,READ,DESCRIBE",
        "TOPIC,DESCRIBE_CONFIGS,ALTER,DESCRIBE",
        "TOPIC,DESCRIBE_CONFIGS,ALL,DESCRIBE",
        "GROUP,ALTER,ALL,ALTER",
        "GROUP,ALTER,ALTER_CONFIGS,''",
        "GROUP,DESCRIBE_CONFIGS,WRITE,''",
        "CLUSTER,CLUSTER_ACTION,ALTER,OPERATE",
        "CLUSTER,CLUSTER_ACTION,ALTER_CONFIGS,''",
        "CLUSTER,DESCRIBE_CONFIGS,DESCRIBE,DESCRIBE"
    })
    void shouldAcceptOthersTogetherWithTheRest(
            ResourceType type, AclOperation asked, AclOperation beside, String actions) {
        Acl acl = acl(type, asked);
        assertThat(granted(acl, Set.of(acl, acl(type, beside)))).isEqualTo(actions);
        assertThat(granted(acl, Set.of(acl, acl(type, "kafka-cluster", "User:bert", "*", beside))))
                .as("beside that of another user")
                .isEmpty();
    }

    @Test
    void shouldAcceptWhatAddsNothing() {
        Acl acl = acl(ResourceType.TOPIC, AclOperation.DESCRIBE_CONFIGS);
        assertThat(KafkaPermissions.permissions(acl, Set.of(acl), held -> held.getAction() == Action.ACTION_DESCRIBE))
                .hasSize(1);
    }

    @Test
    void shouldGrantAgainWhatItShowsOfATopic() {
        for (Permission permission : alone(acl(ResourceType.TOPIC, AclOperation.ALL))) {
            Set<Acl> shown = Set.copyOf(KafkaPermissions.acls(permission));
            assertThat(shown)
                    .allSatisfy(acl -> assertThat(KafkaPermissions.permissions(acl, shown, held -> false))
                            .containsExactly(permission));
        }
    }

    @ParameterizedTest
    @CsvSource({"LITERAL,orders,orders", "LITERAL,*,*", "PREFIXED,ord,ord*"})
    void shouldCoverTheSameResources(PatternType pattern, String resource, String permission) {
        assertThat(alone(acl(pattern, resource)))
                .extracting(Permission::getResource)
                .containsExactly(permission);
    }

    /** In Kafka, these cover nothing, or are refused. */
    @Test
    void shouldNotGrantMoreThanTheAclSays() {
        for (Acl acl : new Acl[] {
            acl(PatternType.LITERAL, "ord*"),
            acl(PatternType.PREFIXED, ""),
            acl(PatternType.PREFIXED, "*"),
            acl(PatternType.ANY, "orders"),
            acl(PatternType.MATCH, "*"),
            acl(PatternType.UNKNOWN, "orders"),
            acl(ResourceType.CLUSTER, "staging", "User:anna", "*", AclOperation.ALTER),
            acl(ResourceType.TOPIC, "orders", "User:role:support", "*", AclOperation.READ),
            acl(ResourceType.TOPIC, "orders", "User:*", "*", AclOperation.READ),
            acl(ResourceType.TOPIC, "orders", "User:anna", "192.0.2.7", AclOperation.READ)
        }) {
            assertThatThrownBy(() -> alone(acl)).isInstanceOf(Refusal.class);
        }
    }
}
