package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.protocols.queues.exchange.route.MessageRoute;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the messages of one AMQP or STOMP client, and decides which copies each gets. One message at a time. */
final class PublishValidator {
    private final BrokerContext parts;
    private final String namespace;
    private final TopicSender sender;
    private final PublishPermissions permissions;
    private final boolean isCounted;

    PublishValidator(
            BrokerContext parts,
            Supplier<RequestContext> contexts,
            String namespace,
            TopicSender sender,
            boolean isCounted) {
        this.isCounted = isCounted;
        this.parts = parts;
        this.namespace = namespace;
        this.sender = sender;
        permissions = new PublishPermissions(parts, contexts, sender, namespace);
    }

    /**
     * Complete at once, unless this node must first make sure that it knows all exchanges and queues. It may also throw its refusal.
     *
     * @param proof of the node's metadata, from when the message arrived
     */
    CompletableFuture<List<MessageCopy>> admit(BrokerMessage message, CompletableFuture<Void> proof) {
        MessageRecords.check(message.properties());
        List<String> all = RoutingKeys.of(message);
        List<Subject> inboxes = new ArrayList<>();
        List<String> keys = message.exchange().isEmpty() ? withoutInboxes(all, inboxes) : all;
        permissions.check(message, keys);
        return (parts.copies().staysOnNode(namespace, message.exchange(), keys)
                        ? CompletableFuture.<Void>completedFuture(null)
                        : proof)
                .thenCompose(ok -> parts.topology().findExchange(namespace, message.exchange()))
                .thenApply(exchange -> {
                    checkOpen(exchange);
                    return copies(message, route(message, keys), inboxes);
                });
    }

    private List<String> withoutInboxes(List<String> keys, List<Subject> inboxes) {
        List<String> names = new ArrayList<>(keys.size());
        for (String key : keys) {
            Subject inbox = ReplyAddresses.inbox(key);
            if (inbox != null
                    && (ReplyAddresses.isDirect(key)
                            || (namespace.equals(DeclaredNames.ROOT)
                                    && parts.topology().queue(namespace, key) == null))) {
                inboxes.add(inbox);
            } else {
                names.add(key);
            }
        }
        return names;
    }

    private static void checkOpen(Exchange exchange) {
        if (exchange.getInternal()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                    "cannot publish to internal exchange '" + exchange.getName()
                            + "': publish to an exchange that it is bound to");
        }
    }

    private MessageRoute route(BrokerMessage message, List<String> keys) {
        MessageRoute route = parts.copies().route(namespace, message.exchange(), keys, message);
        boolean passesSubjects = route.reachesSubjects() || route.reachesSubjectsDelayed();
        return !passesSubjects || keys.stream().allMatch(permissions::mayUseKey)
                ? route
                : parts.copies().routeWithoutSubscribers(namespace, message.exchange(), keys, message);
    }

    private List<MessageCopy> copies(BrokerMessage message, MessageRoute route, List<Subject> inboxes) {
        CopyRouter.Routed made = parts.copies().make(message, route);
        List<MessageCopy> copies = made.copies();
        String id = message.dedupId();
        if (id != null) {
            copies.replaceAll(copy -> copy instanceof MessageCopy.Logged queued ? queued.withId(id) : copy);
        }
        // A client that has not named the exchange of subjects itself is not refused for the subject.
        boolean isDirect = ExchangeAccess.isOfSubjects(namespace, message.exchange());
        SubjectCopies.add(
                parts.node().state().image(),
                message,
                route,
                made,
                (subject, home) -> permissions.allow(subject, home, isDirect));
        inboxes.forEach(inbox -> copies.add(
                new MessageCopy.Live(new LiveMessage(inbox, SubjectCopies.replyTo(message), made.record()))));
        checkSize(made.record(), copies);
        if (!isCounted) {
            sender.count((int) made.record().sizeInBytes());
        }
        return copies;
    }

    /** Before any queue gets the message. */
    private void checkSize(LogRecord record, List<MessageCopy> copies) {
        Limits limits = parts.node().config().limits();
        MetadataImage image = parts.node().state().image();
        int bytesMax =
                MessageLimits.ofQueued(TopicConfig.getDefaultInstance(), limits).recordBytes();
        long bytes = record.sizeInBytes();
        if (copies.isEmpty()) {
            checkSize(bytes, bytesMax, null);
        }
        for (MessageCopy copy : copies) {
            if (copy instanceof MessageCopy.Logged logged) {
                checkSize(
                        logged.subject() == null
                                ? logged.record().sizeInBytes()
                                : bytes, // a queue may store hidden keys
                        logged.bytesMax(image, limits),
                        logged.topic().getConfig().hasMaxMessageBytes()
                                ? logged.topic().getName()
                                : null);
            } else {
                checkSize(bytes, bytesMax, null);
            }
        }
    }

    /** @param topic null for the limit of the node */
    private static void checkSize(long bytes, int bytesMax, @Nullable String topic) {
        if (bytes > bytesMax) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "send a smaller message, or raise "
                            + (topic == null ? "limits.record-size" : "max_message_bytes of topic '" + topic + "'")
                            + ": its body, properties and headers have " + bytes + " bytes, the limit is " + bytesMax);
        }
    }
}
