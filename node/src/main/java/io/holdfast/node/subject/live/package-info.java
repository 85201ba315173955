/** Delivers messages to the present subscribers of all nodes, at most once and without the disk. */
@NullMarked
package io.holdfast.node.subject.live;

import org.jspecify.annotations.NullMarked;
