package io.holdfast.protocols;

import io.holdfast.node.CoreServices;
import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.protocols.pubsub.PubSubGateway;
import io.holdfast.protocols.pubsub.project.GatewayProjects;
import java.util.List;

/** Adds the API of Google Pub/Sub to a node. */
public final class PubSubPlugin implements ProtocolPlugin {

    @Override
    public List<String> grpcPackages() {
        return List.of("google.pubsub.v1");
    }

    @Override
    public void start(ProtocolHost host) {
        CoreServices core = host.core();
        host.setGoogleServices(
                PubSubGateway.services(core.gateway(), new GatewayProjects(core.node())), PubSubGateway.DIALECT);
    }
}
