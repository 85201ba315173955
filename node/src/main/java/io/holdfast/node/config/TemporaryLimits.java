package io.holdfast.node.config;

/** The heap that the messages of one temporary queue may take, and those of all temporary queues of a node. */
public record TemporaryLimits(long queueBytesMax, long nodeBytesMax) {
    static TemporaryLimits of(SettingValues read) {
        return new TemporaryLimits(
                read.size(Setting.TEMPORARY_QUEUE_MEMORY, 64 << 10, Integer.MAX_VALUE),
                read.size(Setting.TEMPORARY_NODE_MEMORY, 1 << 20, Integer.MAX_VALUE));
    }
}
