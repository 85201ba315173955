package io.holdfast.node.broker;

import com.google.common.base.Utf8;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.exchange.route.Route;
import io.holdfast.node.exchange.route.RoutingKeys;
import io.holdfast.node.live.LiveMessage;
import io.holdfast.node.live.LiveTap;
import io.holdfast.node.live.PausableSender;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.Message;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.router.TopicSender;
import io.holdfast.record.DeclaredNames;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes the messages of subjects to the queues that are bound to {@code amq.topic}, at most once. Their publishers do not wait for that. */
final class SubjectTap implements LiveTap {
    private static final int PAUSE_MS = 10;

    private final BrokerParts parts;
    private final Courier courier;
    private final Allowance memory;
    private volatile Known known = new Known(MetadataImage.EMPTY, false);

    private record Known(MetadataImage image, boolean hasBindings) {}

    SubjectTap(BrokerParts parts) {
        this.parts = parts;
        courier = parts.newCourier(parts.node()::ownRequest);
        memory = new Allowance(parts.node().config().limits().nodeBytesInFlightMax() / 4);
    }

    @Override
    public boolean isListening() {
        MetadataImage image = parts.node().state().image();
        Known now = known;
        if (now.image != image) {
            Namespace root = image.namespaces().get(DeclaredNames.ROOT);
            now = new Known(
                    image,
                    root != null && !root.bindingsFrom(ExchangeAccess.SUBJECTS).isEmpty());
            known = now;
        }
        return now.hasBindings;
    }

    @Override
    public boolean take(LiveMessage live, @Nullable Object sender) {
        // A TopicSender has routed its message already.
        if (sender instanceof TopicSender
                || live.origin() == LiveMessage.Origin.LOG_BY_NAME
                || live.subject().tokens().get(0).equals(Subject.INBOX)
                || !isShort(live.subject())) {
            return false;
        }
        Route route = parts.copies()
                .route(
                        DeclaredNames.ROOT,
                        ExchangeAccess.SUBJECTS,
                        List.of(live.subject().toString()),
                        live.record().headers().isEmpty()
                                ? Map.of()
                                : message(live).headers());
        if (route.queues().isEmpty() && route.delayed().isEmpty()) {
            return false;
        }
        try {
            send(live, route);
        } catch (Refusal invalid) {
            count(Fate.UNFIT);
        }
        if (sender instanceof PausableSender pausable && courier.pause() != null) {
            pausable.pause(PAUSE_MS);
        }
        return true;
    }

    private static boolean isShort(Subject subject) {
        return Utf8.encodedLength(subject.toString()) <= RoutingKeys.KEY_BYTES_MAX;
    }

    private static Message message(LiveMessage live) {
        String key = live.subject().toString();
        Message message = MessageRecords.toMessage(RecordConversion.toApi(live.record()), key)
                .withAddress(ExchangeAccess.SUBJECTS, key);
        Subject replyTo = live.replyTo();
        return replyTo == null || !isShort(replyTo)
                ? message
                : message.withProperties(message.properties().with(MessageProperty.REPLY_TO, replyTo.toString()));
    }

    /** The home has the message already, and can be the topic of a queue. */
    private void send(LiveMessage live, Route route) {
        Message message = message(live);
        List<Copy> copies = parts.copies().make(message, route).copies();
        copies.removeIf(copy ->
                copy instanceof Copy.Logged logged && logged.topic().getName().equals(live.home()));
        Limits limits = parts.node().config().limits();
        boolean isUnfit = copies.removeIf(
                copy -> copy instanceof Copy.Logged logged && live.record().sizeInBytes() > logged.bytesMax(limits));
        long bytes = Allowance.bytes(message) * copies.size();
        if (memory.take(bytes)) {
            courier.sendAtOnce(copies).thenAccept(fate -> {
                memory.giveBack(bytes);
                count(isUnfit ? Fate.UNFIT : fate);
            });
        } else {
            count(Fate.FAILED);
        }
    }

    private void count(Fate fate) {
        if (fate != Fate.GONE) {
            (fate == Fate.STORED ? parts.metrics().fromSubjects : parts.metrics().lostFromSubjects).inc();
        }
    }
}
