package io.holdfast.node.gateway.kafka.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.gateway.ForeignCluster;
import io.holdfast.record.Compression;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaSourceTest {
    @Test
    void shouldFindTheMembersOfGroupsThatAreListedWithoutTheirState() throws IOException {
        try (OldBroker broker = new OldBroker();
                ForeignCluster cluster = connect(broker, Map.of())) {
            assertThat(cluster.activeGroups()).containsExactly("busy");
        }
    }

    @Test
    void shouldSayWhatPermissionsCanHide() throws IOException {
        try (OldBroker broker = new OldBroker();
                ForeignCluster cluster = connect(broker, Map.of())) {
            assertThat(cluster.blindSpots()).as("without an authorizer").isEmpty();

            broker.aclError = Errors.CLUSTER_AUTHORIZATION_FAILED;
            assertThat(cluster.blindSpots()).hasSize(2).last().asString().contains("only the groups");

            broker.aclError = Errors.NONE;
            broker.clusterOperations = 1 << AclOperation.DESCRIBE.code();
            assertThat(cluster.blindSpots()).singleElement().asString().contains("only the topics");
        }
    }

    @ParameterizedTest
    @CsvSource({"sasl.client.callback.handler.class, made.up.Handler", "sasl.jaas.config, made.up.Login required;"})
    void shouldSayWhereTheJarForALoginGoes(String name, String value) throws IOException {
        try (OldBroker broker = new OldBroker()) {
            assertThatThrownBy(() -> connect(
                            broker,
                            Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", name, value)))
                    .hasMessageContainingAll("HOLDFAST_CLASSPATH", "made.up.");
        }
    }

    private static ForeignCluster connect(OldBroker broker, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", broker.address());
        settings.put("request.timeout.ms", "120000");
        return new KafkaConnector().connect(settings, Compression.NONE, false);
    }
}
