package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.node.gateway.ForeignConnector;
import io.holdfast.record.Compression;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a command finds the source of a mirror. */
final class SourceOptions {
    private static final String SERVERS = "bootstrap.servers";

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Nodes of the source, if it is Holdfast. Its login comes from $HOLDFAST_SOURCE_API_KEY, or from $HOLDFAST_SOURCE_USER and $HOLDFAST_SOURCE_PASSWORD.")
    List<String> addresses = List.of();

    @Option(
            names = "--from-context",
            paramLabel = "NAME",
            description = "The context of the source: see holdfast context.")
    @Nullable
    String context;

    @Option(names = "--from-certificates", paramLabel = "DIR", description = "Like --certificates, for the source.")
    @Nullable
    Path certificates;

    @Option(
            names = "--from-kafka",
            paramLabel = "HOST:PORT",
            description = "Brokers of the source, if it is Kafka, separated by commas.")
    @Nullable
    String brokers;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "Properties of Kafka's clients, such as those for TLS and SASL.")
    @Nullable
    Path properties;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            defaultValue = "none",
            description =
                    "Compress all records from Kafka with lz4, zstd, snappy or gzip. With none, each batch stays as Kafka has it, compressed or not. Default: ${DEFAULT-VALUE}.")
    Compression compression = Compression.NONE;

    private long count() {
        return Stream.of(!addresses.isEmpty(), context != null, isKafka())
                .filter(given -> given)
                .count();
    }

    boolean isGiven() {
        return count() > 0;
    }

    private boolean isKafka() {
        return brokers != null || properties != null;
    }

    MirrorSource open(HoldfastClient target) throws IOException {
        if (count() != 1) {
            throw new IllegalArgumentException("name one source, with --from, --from-context or --from-kafka");
        }
        return isKafka()
                ? new ForeignSource(ServiceLoader.load(ForeignConnector.class)
                        .findFirst()
                        .orElseThrow()
                        .connect(kafkaSettings(), compression, hasTier(target)))
                : new HoldfastSource(ConnectOptions.ofSource(addresses, context, certificates)
                        .connect());
    }

    private Map<String, String> kafkaSettings() throws IOException {
        Properties settings = new Properties();
        if (properties != null) {
            settings.load(new StringReader(TextFile.read(properties, 1)));
        }
        if (brokers != null) {
            settings.setProperty(SERVERS, brokers);
        }
        if (!settings.containsKey(SERVERS)) {
            throw new IllegalArgumentException("add --from-kafka: " + properties + " has no " + SERVERS);
        }
        return Maps.fromProperties(settings);
    }

    private static boolean hasTier(HoldfastClient target) {
        try {
            return target.tier().status().isSet();
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            return false;
        }
    }
}
