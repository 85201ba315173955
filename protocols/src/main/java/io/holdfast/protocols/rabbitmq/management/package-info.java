/**
 * RabbitMQ's management API, as far as programs depend on it. Each route translates to calls of the node's API, which check the permissions.
 * A figure that Holdfast does not measure is left out, never reported as 0.
 */
@NullMarked
package io.holdfast.protocols.rabbitmq.management;

import org.jspecify.annotations.NullMarked;
