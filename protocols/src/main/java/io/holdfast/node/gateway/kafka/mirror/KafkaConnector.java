package io.holdfast.node.gateway.kafka.mirror;

import com.google.common.base.Throwables;
import io.holdfast.node.gateway.ForeignCluster;
import io.holdfast.node.gateway.ForeignConnector;
import io.holdfast.record.Compression;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;

/** The entry of this package. */
public final class KafkaConnector implements ForeignConnector {
    private static final Pattern MISSING_CLASS = Pattern.compile("Class \\S+ could not be found|No LoginModule found");

    @Override
    public ForeignCluster connect(Map<String, String> properties, Compression compression, boolean targetHasTier) {
        Map<String, Object> settings = new HashMap<>(
                Map.of("client.id", "holdfast-mirror", "request.timeout.ms", "15000", "enable.metrics.push", "false"));
        settings.putAll(properties);
        settings.putIfAbsent("default.api.timeout.ms", settings.get("request.timeout.ms"));
        try {
            return new KafkaSource(settings, compression, targetHasTier);
        } catch (KafkaException e) {
            throw new IllegalArgumentException(
                    (lacksClass(e)
                                    ? "name the jar for Kafka's login in HOLDFAST_CLASSPATH: "
                                    : "correct the address or the properties of Kafka: ")
                            + KafkaSource.text(e),
                    e);
        }
    }

    /** For a class in the properties or in the settings of JAAS, only the text tells. */
    private static boolean lacksClass(KafkaException failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(ClassNotFoundException.class::isInstance)
                || MISSING_CLASS.matcher(KafkaSource.text(failure)).find();
    }
}
