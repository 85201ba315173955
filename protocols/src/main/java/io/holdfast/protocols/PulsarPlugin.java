package io.holdfast.protocols;

import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.protocols.pulsar.PulsarAdminGateway;
import io.holdfast.protocols.pulsar.PulsarGateway;
import java.util.List;

/** Adds the binary protocol and the admin API of Pulsar to a node. */
public final class PulsarPlugin implements ProtocolPlugin {
    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_PULSAR_PORT, Setting.LISTEN_PULSAR_HTTP_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        host.addGateway(
                Setting.LISTEN_PULSAR_HTTP_PORT,
                () -> new PulsarAdminGateway(host.core().gateway()));
        host.addGateway(
                Setting.LISTEN_PULSAR_PORT, () -> new PulsarGateway(host.core().gateway(), host.broker()));
    }
}
