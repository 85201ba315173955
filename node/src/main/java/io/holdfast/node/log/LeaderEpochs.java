package io.holdfast.node.log;

import io.holdfast.internal.v1.TopicRow;
import org.jspecify.annotations.Nullable;

/**
 * The leader epoch of partitions. Kafka's clients use it to notice that records which they have read were cut off by a new leader. That
 * cannot happen here, so a topic keeps the epoch with which it was created. The Raft term would not do: clients ignore metadata with a lower epoch than
 * they have seen, and nodes without a replica do not know the term.
 *
 * <p>A topic from feature level 1 has no epoch. Its batches show terms, which a running consumer would compare with the epoch.
 */
public final class LeaderEpochs {
    public static final int NONE = -1;

    private LeaderEpochs() {}

    /** @param topic null if it was deleted */
    public static int of(@Nullable TopicRow topic) {
        return topic != null && topic.hasLeaderEpoch() ? topic.getLeaderEpoch() : NONE;
    }
}
