package io.holdfast.node.live;

import org.jspecify.annotations.Nullable;

/**
 * Sees each message that is published on this node, and none of other nodes. If all nodes have the same tap, the cluster therefore sees each
 * message once, without any interest between the nodes. Called on the threads of publishers; it must not block.
 */
public interface LiveTap {
    /** Whether it may want any message now, also the records of topics that list their subjects. Asked for each message. */
    boolean isListening();

    /** As {@link LiveReceiver#receive}. */
    boolean take(LiveMessage message, @Nullable Object sender);
}
