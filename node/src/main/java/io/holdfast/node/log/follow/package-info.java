/** Follows the partitions of a topic, on whichever nodes they are, for HTTP, subjects and MQTT. */
@NullMarked
package io.holdfast.node.log.follow;

import org.jspecify.annotations.NullMarked;
