/** Examines the replicas of this node, collects the reports of the others, and decides whether the node is ready. */
@NullMarked
package io.holdfast.node.health;

import org.jspecify.annotations.NullMarked;
