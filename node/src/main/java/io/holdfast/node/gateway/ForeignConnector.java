package io.holdfast.node.gateway;

import io.holdfast.record.Compression;
import java.util.Map;

/** Connects to Kafka as the source of a mirror. {@link java.util.ServiceLoader} finds it, because only its gateway knows that protocol. */
public interface ForeignConnector {
    /**
     * @param properties the settings of its clients
     * @param compression of the batches that it returns; NONE keeps that of each batch
     * @throws IllegalArgumentException if the settings are not valid
     */
    ForeignCluster connect(Map<String, String> properties, Compression compression, boolean targetHasTier);
}
