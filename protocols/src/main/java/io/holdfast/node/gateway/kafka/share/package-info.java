/** Share groups (KIP-932), which are queue groups: their members, their leases and their offsets. */
@NullMarked
package io.holdfast.node.gateway.kafka.share;

import org.jspecify.annotations.NullMarked;
