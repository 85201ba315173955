/** The API of transactions, the coordinators that this node leads, and the gate through which transactional writes pass. */
@NullMarked
package io.holdfast.node.transaction;

import org.jspecify.annotations.NullMarked;
