package io.holdfast.node.subject.live;

/**
 * Sees each message that is published on this node, and none of other nodes. If all nodes have the same tap, the cluster therefore sees each
 * message once, without any interest between the nodes. Called on the threads of publishers; it must not block.
 */
public interface LiveTap {
    /** Whether it may want any message now, also the records of topics that list their subjects. Asked for each message. */
    boolean isListening();

    /** Returns whether it has wanted the message. */
    boolean take(LiveMessage message);
}
