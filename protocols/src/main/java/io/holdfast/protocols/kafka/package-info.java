/** What Kafka's requests may do in a node, with their permission checks. The codec is in {@code io.holdfast.node.gateway.kafka}. */
@NullMarked
package io.holdfast.protocols.kafka;

import org.jspecify.annotations.NullMarked;
