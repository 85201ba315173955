package io.holdfast.node.subject.live;

import io.holdfast.subject.Subject;
import java.util.List;

/**
 * A live message that one node forwards to another.
 *
 * @param groups the live groups that the receiving node serves; in a return, those that had no member there
 * @param tried the nodes that have returned the message
 * @param request identifies a message whose publisher waits for "no responders"; otherwise 0, and after a subscriber has taken it
 * @param copies how many nodes got the request first; 0 in a retry
 */
record ForwardedMessage(
        Kind kind, LiveMessage message, List<String> groups, List<Integer> tried, long request, int copies) {
    /** About the heap that the objects of a message take. */
    private static final int OVERHEAD_BYTES = 128;

    private static final int HEADER_OVERHEAD_BYTES = 8;

    /** The order is part of the format between nodes. */
    enum Kind {
        /** For the subscriptions without a group, and for the groups. */
        FIRST,
        /** Only for the groups, after another node has returned it. */
        RETRY,
        /** Back to the publisher's node, because a group had no member, or a request no responder. */
        RETURN
    }

    /** What it counts in the buffer of a link. */
    long bytes() {
        long bytes = messageBytes();
        for (int i = 0; i < groups.size(); i++) {
            bytes += 3L * groups.get(i).length() + 2;
        }
        return bytes;
    }

    /** Without the groups, which {@link LiveGroupLimit} limits. */
    long messageBytes() {
        Subject replyTo = message.replyTo();
        return OVERHEAD_BYTES
                + message.record().sizeInBytes()
                + (long) HEADER_OVERHEAD_BYTES * message.record().headers().size()
                + message.subject().toString().length()
                + (replyTo == null ? 0 : replyTo.toString().length());
    }
}
