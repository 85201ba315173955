/** Shows and changes topics and settings, and tells clients where nodes and partitions are. */
@NullMarked
package io.holdfast.node.gateway.kafka.topic;

import org.jspecify.annotations.NullMarked;
