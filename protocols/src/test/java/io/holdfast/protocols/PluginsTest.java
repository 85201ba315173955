package io.holdfast.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubProto;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.HelloResponse;
import io.holdfast.node.Node;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.FreePorts;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.peer.NodeChannels;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginsTest {
    /** Otherwise a node would refuse the setting of a port. */
    @Test
    void shouldHaveAGatewayForEachSettingOfAPort() {
        assertThat(ServiceLoader.load(ProtocolPlugin.class))
                .flatExtracting(ProtocolPlugin::ports)
                .containsExactlyInAnyOrderElementsOf(Setting.gatewayPorts());
    }

    @Test
    void shouldExpectTheCallsOfPubSubWhileTheNodeStarts() {
        assertThat(ServiceLoader.load(ProtocolPlugin.class))
                .flatExtracting(ProtocolPlugin::grpcPackages)
                .containsExactly(PubsubProto.getDescriptor().getPackage());
    }

    @Test
    void shouldTellOtherNodesTheAddressesOfItsGateways(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        NodeConfig config = ConfigSource.loadForDevelopment(
                System.getenv(),
                List.of(
                        "node.data-dir=" + folder.resolve("data"),
                        "listen.api-port=" + ports.get(0),
                        "listen.raft-port=" + ports.get(1),
                        "listen.node-port=" + ports.get(2),
                        "listen.http-port=0",
                        "listen.kafka-port=" + ports.get(3),
                        "advertise.kafka=log.invalid:19092",
                        "cluster.initial-nodes=1@127.0.0.1:" + ports.get(2),
                        "shutdown.timeout=0s"));

        try (Node node = Node.start(config, "test", why -> {});
                NodeChannels channels = new NodeChannels(null, () -> "")) {
            HelloResponse answer =
                    channels.node(config.nodeAddress(), 120_000).hello(HelloRequest.getDefaultInstance());

            assertThat(answer.getGatewayAddressesMap()).isEqualTo(Map.of("kafka", "log.invalid:19092"));
        }
    }
}
