package io.holdfast.protocols.queues.relay;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ExchangeAccess;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.BoundQueues;
import io.holdfast.protocols.queues.channel.CopyRouter;
import io.holdfast.protocols.queues.channel.MessageCopy;
import io.holdfast.protocols.queues.exchange.route.MessageRoute;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.protocols.queues.exchange.route.SubjectMessages;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.DeclaredQueue;
import java.util.List;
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

    /** @param overdelayed the queues that cannot delay the message for so long. They get it as a dead letter, and no copy */
    record Relayed(List<MessageCopy> copies, List<DeclaredQueue> overdelayed, BrokerMessage message) {}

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
     * The copies of a stored record. It can be older than the binding or the exchange that delays it, so its delay can be too long.
     *
     * @throws Refusal if the message is invalid for queues
     */
    Relayed relayed(LiveMessage live) {
        Match match = route(live);
        if (match == null) {
            return new Relayed(List.of(), List.of(), BrokerMessage.EMPTY);
        }
        BrokerMessage message = message(match);
        MessageRoute route = match.route;
        if (message.delayMs() <= BrokerMessage.RELAYED_DELAY_MAX.toMillis()) {
            return new Relayed(copies(live, message, route), List.of(), message);
        }
        return new Relayed(
                copies(live, message, new MessageRoute(route.queues(), List.of(), false, false)),
                route.delayed().stream()
                        .filter(queue -> !queue.getLogged().getTopic().equals(live.home()))
                        .toList(),
                RoutingKeys.withoutHidden(message));
    }

    /** The caller may change the list. */
    List<MessageCopy> copies(Match match) {
        return copies(match.live, message(match), match.route);
    }

    private BrokerMessage message(Match match) {
        BrokerMessage message = match.message == null ? message(match.live) : match.message;
        return isSecured
                        && match.live.origin()
                                != LiveMessage.Origin.PUBLISHER // the log does not say who has written it
                ? message.withProperties(message.properties().with(MessageProperty.USER_ID, null))
                : message;
    }

    /** Leaves out the home, which has the message already, and can be the topic of a queue. */
    private List<MessageCopy> copies(LiveMessage live, BrokerMessage message, MessageRoute route) {
        List<MessageCopy> made = copies.make(message, route).copies();
        made.removeIf(copy -> copy instanceof MessageCopy.Logged logged
                && logged.topic().getName().equals(live.home()));
        return made;
    }

    /** Null if it has no queue. */
    @Nullable
    Match route(LiveMessage live) {
        if (!hasBindings()
                || !SubjectMessages.isRouted(live.subject(), live.record(), live.origin() == LiveMessage.Origin.LOG)) {
            return null;
        }

        BrokerMessage message = live.record().headers().isEmpty() ? null : message(live);
        MessageRoute route = copies.route(
                DeclaredNames.ROOT,
                ExchangeAccess.SUBJECTS,
                SubjectMessages.keys(live.subject()),
                message == null ? BrokerMessage.EMPTY : message);
        return route.queues().isEmpty() && route.delayed().isEmpty() ? null : new Match(live, route, message);
    }

    private static BrokerMessage message(LiveMessage live) {
        return SubjectMessages.of(live.subject(), live.replyTo(), RecordConversion.toApi(live.record()));
    }
}
