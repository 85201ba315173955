package io.holdfast.protocols;

import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.protocols.schemas.RegistryGateway;
import java.util.List;

/** Adds the REST API of Confluent's Schema Registry to a node. */
public final class SchemaPlugin implements ProtocolPlugin {
    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_SCHEMA_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        host.addGateway(
                Setting.LISTEN_SCHEMA_PORT,
                () -> new RegistryGateway(host.core().gateway()));
    }
}
