package io.holdfast.node.gateway;

/**
 * A node of the cluster, as each client may see it.
 *
 * @param rack empty if the node has none
 * @param kafkaAddress host and port; empty if the node does not serve Kafka's clients
 * @param isDown whether it does not answer this node
 */
public record NodeView(int id, String rack, String kafkaAddress, boolean isDown) {}
