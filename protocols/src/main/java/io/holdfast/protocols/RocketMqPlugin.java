package io.holdfast.protocols;

import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.protocols.rocketmq.RocketMqGateway;
import java.util.List;

/** Adds the remoting protocol of RocketMQ to a node. */
public final class RocketMqPlugin implements ProtocolPlugin {
    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_ROCKETMQ_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        host.addGateway(
                Setting.LISTEN_ROCKETMQ_PORT,
                () -> new RocketMqGateway(
                        core.gateway(),
                        new PullGroups(
                                core.gateway(), core.consumerGroups().forwarded(core.node(), "RocketMQ's protocol"))));
    }
}
