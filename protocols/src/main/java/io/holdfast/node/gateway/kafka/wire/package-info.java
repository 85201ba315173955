/** The requests of the protocol with their versions, its error codes and its ids. The other packages share them. */
@NullMarked
package io.holdfast.node.gateway.kafka.wire;

import org.jspecify.annotations.NullMarked;
