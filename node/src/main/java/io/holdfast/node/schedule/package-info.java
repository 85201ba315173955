/** Scheduled records: the service that lists, cancels and decides them, and the tasks that append due ones and ask about prepared ones. */
@NullMarked
package io.holdfast.node.schedule;

import org.jspecify.annotations.NullMarked;
