package io.holdfast.protocols.queues.relay;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveTap;
import io.holdfast.protocols.queues.channel.BrokerContext;
import io.holdfast.protocols.queues.channel.CopySender;
import io.holdfast.protocols.queues.channel.MessageCopy;
import io.holdfast.protocols.queues.channel.MessageSizes;
import io.holdfast.protocols.queues.channel.PublishOutcome;
import java.util.List;

/**
 * Replaces the {@link LogRelay} below feature level 3, where a partition cannot store what it has relayed. It takes the records that live
 * subscribers get from the log to the bound AMQP queues, at most once.
 */
final class LiveRelay implements LiveTap {
    private final BrokerContext parts;
    private final SubjectRoutes routes;
    private final CopySender copySender;
    private final MemoryShare memory;

    LiveRelay(BrokerContext parts, SubjectRoutes routes) {
        this.parts = parts;
        this.routes = routes;
        copySender = parts.newCopySender(parts.node()::ownRequest);
        memory = parts.node().memory().share(MemoryUse.RELAYS);
    }

    @Override
    public boolean isListening() {
        return routes.hasBindings() && !parts.node().state().image().supports(FeatureLevel.THIRD);
    }

    @Override
    public boolean take(LiveMessage live) {
        if (live.origin() != LiveMessage.Origin.LOG) {
            return false;
        }
        List<MessageCopy> copies;
        try {
            copies = routes.copies(live);
        } catch (Refusal invalid) {
            parts.metrics().fromSubject(PublishOutcome.UNFIT);
            return true;
        }
        long bytes = MessageSizes.bytes(live.record(), copies.size());
        if (memory.tryTake(bytes)) {
            copySender.sendAtOnce(copies).thenAccept(outcome -> {
                memory.release(bytes);
                parts.metrics().fromSubject(outcome);
            });
        } else if (!copies.isEmpty()) {
            parts.metrics().fromSubject(PublishOutcome.FAILED);
        }
        return !copies.isEmpty();
    }
}
