package io.holdfast.node.gateway;

import java.util.Map;

/**
 * A node of the cluster, as each client may see it.
 *
 * @param rack empty if the node has none
 * @param kafkaAddress host and port; empty if the node does not serve Kafka's clients. It is stored, so it is known also for a node that is down
 * @param gatewayAddresses host and port by the name of the gateway; empty until the node has answered this one
 * @param isDown whether it does not answer this node
 */
public record NodeView(
        int id, String rack, String kafkaAddress, Map<String, String> gatewayAddresses, boolean isDown) {}
