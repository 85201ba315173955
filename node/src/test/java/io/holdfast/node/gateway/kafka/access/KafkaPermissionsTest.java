package io.holdfast.node.gateway.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.kafka.access.KafkaPermissions.Acl;
import io.holdfast.v1.Permission;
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

    @ParameterizedTest
    @CsvSource({"LITERAL,orders,orders", "LITERAL,*,*", "PREFIXED,ord,ord*"})
    void shouldCoverTheSameResources(PatternType pattern, String resource, String permission) {
        assertThat(KafkaPermissions.permissions(acl(pattern, resource)))
                .extracting(Permission::getResource)
                .containsExactly(permission);
    }

    /** In Kafka, these cover nothing, or are refused. */
    @Test
    void shouldNotGrantMoreThanTheAclSays() {
        for (Acl acl : new Acl[] {
            acl(PatternType.LITERAL, "ord*"), acl(PatternType.PREFIXED, ""), acl(PatternType.PREFIXED, "*")
        }) {
            assertThatThrownBy(() -> KafkaPermissions.permissions(acl)).isInstanceOf(Refusal.class);
        }
    }
}
