/** Takes each message to the home of its subject and to its live subscribers, for all protocols. */
@NullMarked
package io.holdfast.node.subject.router;

import org.jspecify.annotations.NullMarked;
