/** Writes and reads the records of partitions, and finds offsets. */
@NullMarked
package io.holdfast.node.gateway.kafka.log;

import org.jspecify.annotations.NullMarked;
