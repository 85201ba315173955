/** The node as a producer: it stores the messages of AMQP, STOMP, MQTT and NATS in batches, in order, and each once. */
@NullMarked
package io.holdfast.node.log.producer;

import org.jspecify.annotations.NullMarked;
