package io.holdfast.protocols.queues.channel;

import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.ClientConsumer;
import io.holdfast.node.message.HeldMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Holds the messages that a channel has fetched one by one. Operators see those of each queue as one consumer. Any thread. */
final class ChannelGets {
    private final HeldMessages held;
    private final Map<SourceQueue, Listed> byQueue = new HashMap<>(0);

    private record Listed(HeldMessages.Holder holder, ClientConsumer consumer) {}

    ChannelGets(HeldMessages held) {
        this.held = held;
    }

    /** See {@link HeldMessages#hold}. */
    synchronized List<HeldMessage> hold(ClientConnection client, SourceQueue source, HeldMessage message) {
        Listed listed = byQueue.computeIfAbsent(source, queue -> {
            HeldMessages.Holder holder = held.newHolder(queue.timeoutNanos(), () -> {});
            return new Listed(
                    holder,
                    client.consumers()
                            .add(queue.consumer("basic.get").setPolls(true).build(), holder));
        });
        listed.consumer.polled();
        return held.hold(List.of(message), listed.holder, source.hidesUserId());
    }

    /** Call it regularly. */
    synchronized void unlistSettled() {
        byQueue.values().removeIf(listed -> {
            boolean isSettled = listed.holder.count() == 0;
            if (isSettled) {
                listed.consumer.cancel();
            }
            return isSettled;
        });
    }
}
