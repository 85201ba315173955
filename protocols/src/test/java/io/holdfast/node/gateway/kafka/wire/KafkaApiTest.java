package io.holdfast.node.gateway.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares our tables with Kafka's, which are too slow to load in a node. */
class KafkaApiTest {
    @ParameterizedTest
    @EnumSource(KafkaApi.class)
    void shouldAgreeWithKafkaOnRequests(KafkaApi api) {
        ApiKeys kafkas = ApiKeys.forId(api.key);
        assertThat(kafkas.name()).isEqualTo(api.name());
        assertThat(api.newRequest().apiKey()).isEqualTo(api.key);
        assertThat(api.newest).isLessThanOrEqualTo(kafkas.latestVersion());
        for (short version = kafkas.oldestVersion(); version <= api.newest; version++) {
            assertThat(api.requestHeader(version))
                    .as("request header of version %d", version)
                    .isEqualTo(kafkas.requestHeaderVersion(version));
            assertThat(api.responseHeader(version))
                    .as("response header of version %d", version)
                    .isEqualTo(kafkas.responseHeaderVersion(version));
        }
    }

    @Test
    void shouldAgreeWithKafkaOnErrors() throws IllegalAccessException {
        for (Field field : KafkaErrors.class.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers()) && field.getType() == short.class) {
                field.setAccessible(true);
                assertThat(Errors.forCode(field.getShort(null)).name()).isEqualTo(field.getName());
            }
        }
    }

    /** After NOT_COORDINATOR, a client would repeat its commit until it times out. */
    @Test
    void shouldNotMakeMembersRepeatWhatCannotSucceed() {
        assertThat(KafkaErrors.ofGroup(Refusal.invalid("too many groups"))).isEqualTo(KafkaErrors.INVALID_REQUEST);
        assertThat(KafkaErrors.ofGroup(Refusal.replacedMeanwhile())).isEqualTo(KafkaErrors.NOT_COORDINATOR);
    }
}
