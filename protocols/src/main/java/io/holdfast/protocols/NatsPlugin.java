package io.holdfast.protocols;

import io.holdfast.consensus.queue.QueuePolicies.GivenUp;
import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.GatewayReaders;
import io.holdfast.node.queue.ImagePolicies;
import io.holdfast.node.stream.ReaderCopies;
import io.holdfast.protocols.nats.NatsGateway;
import io.holdfast.protocols.nats.jetstream.JetStream;
import io.holdfast.v1.QueueGroup;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Adds the protocol of NATS to a node. */
public final class NatsPlugin implements ProtocolPlugin {

    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_NATS_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        ReaderCopies copies = host.started("readers", new ReaderCopies(core.node()));
        core.node().api().addInternal(copies.service());
        GatewayReaders readers = new GatewayReaders(core.node(), core.gateway().operations(), copies);
        JetStream jetStream =
                host.started("JetStream", new JetStream(core.gateway(), readers, core.node()::ownRequest));
        core.policies().onGivenUp(new MaxDeliveries(jetStream));
        core.queueGroups().idle().onExpired(jetStream::expired);
        copies.onExpired(jetStream::expired);
        host.addGateway(Setting.LISTEN_NATS_PORT, () -> new NatsGateway(core.gateway(), jetStream));
    }

    private record MaxDeliveries(JetStream jetStream) implements ImagePolicies.Reports {
        @Override
        public void publish(QueueGroup group, GivenUp record) {
            jetStream.gaveUp(group, record.offset(), record.failures());
        }

        @Override
        public boolean areStored(QueueGroup group) {
            return jetStream.storesGivenUp(group);
        }

        @Override
        public CompletableFuture<Integer> store(QueueGroup group, List<GivenUp> records) {
            return jetStream.storeGivenUp(
                    group,
                    records.stream()
                            .map(one -> Map.entry(one.offset(), one.failures()))
                            .toList());
        }
    }
}
