/** Consumer groups with the classic protocol and with that of KIP-848: their members and their committed offsets. */
@NullMarked
package io.holdfast.node.gateway.kafka.group;

import org.jspecify.annotations.NullMarked;
