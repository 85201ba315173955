package io.holdfast.node.config;

/**
 * The limits of live messages on one node.
 *
 * @param subscriberBytesMax of the messages that wait for one connection or stream
 * @param nodeBytesMax of the messages that wait for all of them
 */
public record LiveLimits(int subscriptionsMax, long subscriberBytesMax, long nodeBytesMax) {
    static LiveLimits of(SettingValues read) {
        return new LiveLimits(
                read.integer(Setting.LIVE_SUBSCRIPTIONS, 1, Integer.MAX_VALUE),
                read.size(Setting.LIVE_SUBSCRIBER_PENDING, 64 << 10, Integer.MAX_VALUE),
                read.size(Setting.LIVE_NODE_PENDING, 1 << 20, Integer.MAX_VALUE));
    }
}
