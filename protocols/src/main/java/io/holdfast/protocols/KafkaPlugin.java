package io.holdfast.protocols;

import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.kafka.KafkaGateway;
import io.holdfast.protocols.kafka.KafkaContext;
import java.util.List;

/** Adds Kafka's protocol to a node. */
public final class KafkaPlugin implements ProtocolPlugin {

    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_KAFKA_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        host.addGateway(
                Setting.LISTEN_KAFKA_PORT,
                () -> new KafkaGateway(new KafkaContext(
                        core.gateway(),
                        core.node(),
                        core.consumerGroups(),
                        core.log().writer())));
    }
}
