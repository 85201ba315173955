package io.holdfast.node.subject.live;

import org.jspecify.annotations.Nullable;

/** A destination of messages in the {@link TargetTable}: a subscription of this node, or an interest of another node. */
abstract class LiveTarget {
    final Interest interest;

    // The list of the filter's targets. It belongs to FilterTargets, whose lock guards it.
    @Nullable
    LiveTarget previous;

    @Nullable
    LiveTarget next;

    LiveTarget(Interest interest) {
        this.interest = interest;
    }
}
