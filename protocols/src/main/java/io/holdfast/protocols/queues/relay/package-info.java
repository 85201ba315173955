/**
 * Takes the messages of subjects to the queues that are bound to {@code amq.topic}. A publisher of subjects sends the copies itself
 * ({@code SubjectQueues}). Records that are written to a topic get there from the log ({@code LogRelay}). See docs/design/subjects.md.
 */
@NullMarked
package io.holdfast.protocols.queues.relay;

import org.jspecify.annotations.NullMarked;
