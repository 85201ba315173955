package io.holdfast.protocols;

import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.protocols.nats.NatsGateway;
import io.holdfast.protocols.nats.jetstream.Advisories;
import java.util.List;

/** Adds the protocol of NATS to a node. */
public final class NatsPlugin implements ProtocolPlugin {

    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_NATS_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        Advisories advisories = host.started("advisories", new Advisories(core.gateway(), core.node()::ownRequest));
        core.policies().onGivenUp(advisories::maxDeliveries);
        host.addGateway(Setting.LISTEN_NATS_PORT, () -> new NatsGateway(core.gateway()));
    }
}
