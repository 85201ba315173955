package io.holdfast.protocols.rabbitmq.channel;

import com.google.common.base.Utf8;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.BoundQueues;
import io.holdfast.protocols.rabbitmq.exchange.route.MessageRoute;
import io.holdfast.protocols.rabbitmq.exchange.route.RoutingKeys;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.HeaderNames;
import io.holdfast.subject.RoutingKeySubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Routes the messages of subjects through {@code amq.topic}, and makes the copies for its AMQP queues. Any thread. */
final class SubjectRoutes {
    private final ClusterState state;
    private final CopyRouter copies;
    private final boolean isSecured;

    /** Null to route by the present declarations. */
    private final @Nullable Namespace fixed;

    private volatile Known known = new Known(MetadataImage.EMPTY, false);

    private record Known(MetadataImage image, boolean hasBindings) {}

    /** @param message null if the search did not need it */
    record Match(
            LiveMessage live, MessageRoute route, @Nullable BrokerMessage message) implements BoundQueues.Routed {}

    SubjectRoutes(ClusterState state, CopyRouter copies, boolean isSecured) {
        this(state, copies, isSecured, null);
    }

    private SubjectRoutes(ClusterState state, CopyRouter copies, boolean isSecured, @Nullable Namespace fixed) {
        this.fixed = fixed;
        this.state = state;
        this.copies = copies;
        this.isSecured = isSecured;
    }

    /** Routes by another version of the namespace {@code /}. */
    SubjectRoutes in(Namespace root) {
        return new SubjectRoutes(state, copies.in(root), isSecured, root);
    }

    boolean hasBindings() {
        MetadataImage image = state.image();
        Known now = known;
        if (now.image != image) {
            Namespace root = fixed != null ? fixed : image.namespaces().root();
            now = new Known(image, !root.bindingsFrom(ExchangeAccess.SUBJECTS).isEmpty());
            known = now;
        }
        return now.hasBindings;
    }

    /**
     * Leaves out the home, which has the message already, and can be the topic of a queue.
     *
     * @throws Refusal if the message is invalid for queues
     */
    List<MessageCopy> copies(LiveMessage live) {
        Match match = route(live);
        return match == null ? List.of() : copies(match);
    }

    /** The caller may change the list. */
    List<MessageCopy> copies(Match match) {
        LiveMessage live = match.live;
        BrokerMessage message = match.message == null ? message(live) : match.message;
        if (isSecured && live.origin() != LiveMessage.Origin.PUBLISHER) { // the log does not say who has written it
            message = message.withProperties(message.properties().with(MessageProperty.USER_ID, null));
        }
        if (live.origin() == LiveMessage.Origin.LOG && !match.route.delayed().isEmpty()) {
            message = message.withRelayableDelay();
        }
        List<MessageCopy> made = copies.make(message, match.route).copies();
        made.removeIf(copy -> copy instanceof MessageCopy.Logged logged
                && logged.topic().getName().equals(live.home()));
        return made;
    }

    /** Null if it has no queue. */
    @Nullable
    Match route(LiveMessage live) {
        if (!hasBindings()
                || live.subject().isInbox()
                || (live.origin() == LiveMessage.Origin.LOG && SubjectCopies.wasDelayed(live.record()))) {
            return null;
        }

        BrokerMessage message = live.record().headers().isEmpty() ? null : message(live);
        MessageRoute route = route(live.subject(), message == null ? BrokerMessage.EMPTY : message);
        return route.queues().isEmpty() && route.delayed().isEmpty() ? null : new Match(live, route, message);
    }

    /** A binding can name the subject with or without its codes. */
    private MessageRoute route(Subject subject, BrokerMessage message) {
        String coded = subject.toString();
        String key = RoutingKeySubjects.key(subject);
        return copies.route(
                DeclaredNames.ROOT,
                ExchangeAccess.SUBJECTS,
                key.equals(coded) ? List.of(key) : List.of(key, coded),
                message);
    }

    /** A key that is too long for AMQP is cut, and a header has the whole subject. */
    private static BrokerMessage message(LiveMessage live) {
        String whole = RoutingKeySubjects.key(live.subject());
        String key = whole;
        while (!isShort(key)) {
            key = key.substring(0, key.offsetByCodePoints(key.length(), -1));
        }
        BrokerMessage message = MessageRecords.toMessage(RecordConversion.toApi(live.record()), key)
                .withAddress(ExchangeAccess.SUBJECTS, key);
        if (key.length() < whole.length()) {
            Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
            headers.put(HeaderNames.SUBJECT, TypedValues.of(live.subject().toString()));
            message = message.withHeaders(headers);
        }
        Subject replyTo = live.replyTo();
        return replyTo == null || !isShort(replyTo.toString())
                ? message
                : message.withProperties(message.properties().with(MessageProperty.REPLY_TO, replyTo.toString()));
    }

    private static boolean isShort(String text) {
        return Utf8.encodedLength(text) <= RoutingKeys.KEY_BYTES_MAX;
    }
}
