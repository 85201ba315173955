package io.holdfast.node.gateway.kafka.mirror;

import io.holdfast.node.gateway.ForeignCluster;
import io.holdfast.node.gateway.ForeignConnector;
import io.holdfast.record.Compression;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.KafkaException;

/** The entry of this package. */
public final class KafkaConnector implements ForeignConnector {
    @Override
    public ForeignCluster connect(Map<String, String> properties, Compression compression) {
        Map<String, Object> settings = new HashMap<>(
                Map.of("client.id", "holdfast-mirror", "request.timeout.ms", "15000", "enable.metrics.push", "false"));
        settings.putAll(properties);
        settings.putIfAbsent("default.api.timeout.ms", settings.get("request.timeout.ms"));
        try {
            return new KafkaSource(settings, compression);
        } catch (KafkaException e) {
            throw new IllegalArgumentException(
                    "correct the address or the properties of Kafka: " + KafkaSource.text(e), e);
        }
    }
}
