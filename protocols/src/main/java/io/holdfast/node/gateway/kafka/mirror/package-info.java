/** Reads a Kafka cluster with Kafka's own clients, for the command that mirrors it. No node runs this code. */
@NullMarked
package io.holdfast.node.gateway.kafka.mirror;

import org.jspecify.annotations.NullMarked;
