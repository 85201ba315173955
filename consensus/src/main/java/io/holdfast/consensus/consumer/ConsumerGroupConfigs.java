package io.holdfast.consensus.consumer;

import com.google.protobuf.util.Durations;
import io.holdfast.v1.ConsumerGroupConfig;

/** Converts settings of a group to milliseconds. */
public final class ConsumerGroupConfigs {
    public static final long REBALANCE_MS_DEFAULT = 60_000;

    private ConsumerGroupConfigs() {}

    static long sessionMs(ConsumerGroupConfig config) {
        return Durations.toMillis(config.getSessionTimeout());
    }

    /** The default must not cut the time that a member has chosen for its application. A timeout chosen for the group applies to all. */
    static long rebalanceMs(ConsumerGroupConfig config, long processingMs) {
        long ofGroup = Durations.toMillis(config.getRebalanceTimeout());
        return ofGroup == REBALANCE_MS_DEFAULT ? Math.max(ofGroup, processingMs) : ofGroup;
    }
}
