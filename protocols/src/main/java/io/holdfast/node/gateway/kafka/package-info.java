/**
 * Apache Kafka's protocol, for clients that speak nothing else. Requests become calls of the API; messages are read and written with the
 * classes of {@code kafka-clients}. Batches of records have the same format in both protocols and pass through unchanged.
 */
@NullMarked
package io.holdfast.node.gateway.kafka;

import org.jspecify.annotations.NullMarked;
