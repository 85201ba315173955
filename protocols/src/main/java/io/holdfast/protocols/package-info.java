/** One plugin for each foreign protocol. It starts the parts of its protocol, and gives them what they need of the node. */
@NullMarked
package io.holdfast.protocols;

import org.jspecify.annotations.NullMarked;
