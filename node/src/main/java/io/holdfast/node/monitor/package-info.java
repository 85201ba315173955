/** The backlogs of groups, and the recent past of the nodes for operators without a monitoring system. */
@NullMarked
package io.holdfast.node.monitor;

import org.jspecify.annotations.NullMarked;
