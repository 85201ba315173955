package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.TypedValues;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Headers;
import io.holdfast.protocols.queues.exchange.route.MessageRoute;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.protocols.queues.exchange.route.RoutingTable;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.Record;
import io.holdfast.v1.TypedValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes an AMQP or STOMP message, and makes the copies for its queues. It checks no permissions. Any thread. */
public final class CopyRouter {

    private final ClusterState state;
    private final RoutingTable routes;
    private final DeadLetterRoute deadLetters;

    /**
     * @param record the message as it is stored without a delay
     * @param copies the caller may change the list
     */
    public record Routed(LogRecord record, List<MessageCopy> copies) {}

    CopyRouter(ClusterState state, RoutingTable routes, DeadLetterRoute deadLetters) {
        this.state = state;
        this.routes = routes;
        this.deadLetters = deadLetters;
    }

    /** One that knows only this version of a namespace. */
    public CopyRouter in(Namespace fixed) {
        return new CopyRouter(state, new RoutingTable(name -> fixed), deadLetters);
    }

    public MessageRoute route(String namespace, String exchange, List<String> keys, BrokerMessage message) {
        return withOwnDelay(message, routes.of(namespace, exchange, keys, message, message.delayMs() > 0));
    }

    /** See {@link RoutingTable#withoutSubscribers}. */
    MessageRoute routeWithoutSubscribers(String namespace, String exchange, List<String> keys, BrokerMessage message) {
        return withOwnDelay(
                message, routes.withoutSubscribers(namespace, exchange, keys, message, message.delayMs() > 0));
    }

    private static MessageRoute withOwnDelay(BrokerMessage message, MessageRoute route) {
        return !message.headers().containsKey(BrokerMessage.DELAY) || message.delayMs() <= 0
                ? route
                : new MessageRoute(
                        List.of(),
                        Stream.concat(route.queues().stream(), route.delayed().stream())
                                .toList(),
                        false,
                        route.reachesSubjects() || route.reachesSubjectsDelayed());
    }

    /** Whether the keys only name temporary queues of this node. Such a message needs no majority to be sure of its route. */
    boolean staysOnNode(String namespace, String exchange, List<String> keys) {
        if (!exchange.isEmpty()) {
            return false;
        }
        Namespace found = state.image().namespaces().get(namespace);
        for (String key : keys) {
            DeclaredQueue queue = found == null ? null : found.queue(key);
            if (queue == null || queue.getTemporary().getNodeId() != state.nodeId()) {
                return false;
            }
        }
        return true;
    }

    /** @throws Refusal if the message is invalid */
    public Routed make(BrokerMessage published, MessageRoute route) {
        BrokerMessage shown = RoutingKeys.withoutHidden(published);
        if (shown.headers().size() == published.headers().size()) {
            return copy(published, route);
        }
        Routed made = copy(shown, route.only(queue -> !routesAgain(queue)));
        made.copies.addAll(copy(published, route.only(CopyRouter::routesAgain)).copies);
        return made;
    }

    /** Whether its dead letters keep their routing keys. Only such a queue stores the hidden ones, since other protocols can read them. */
    private static boolean routesAgain(DeclaredQueue queue) {
        QueueSettings settings = QueueSettings.of(queue.getDeclaration());
        return settings.deadLetterExchange() != null && settings.deadLetterRoutingKey() == null;
    }

    private Routed copy(BrokerMessage message, MessageRoute route) {
        long nowMs = WallClock.millis();
        Routed made = new Routed(MessageRecords.toRecord(message, nowMs), new ArrayList<>());
        add(made.copies, route.queues(), message, made.record, null, Duration.ZERO);
        if (!route.delayed().isEmpty()) {
            Delayed late = delayed(message, nowMs);
            add(
                    made.copies,
                    route.delayed(),
                    late.message,
                    RecordConversion.toLog(late.record, nowMs),
                    late.record,
                    late.delay);
        }
        return made;
    }

    /** A message as it arrives after its delay, and as a record with that time. */
    record Delayed(BrokerMessage message, Record record, Duration delay) {}

    /** @throws Refusal if the delay is too long */
    static Delayed delayed(BrokerMessage message, long nowMs) {
        long delayMs = message.delayMs();
        RecordConversion.checkDelay(delayMs);
        BrokerMessage late = afterDelay(message, delayMs);
        Record scheduled = RecordConversion.toApi(MessageRecords.toRecord(late, nowMs)).toBuilder()
                .setDeliverAt(Headers.timestamp(nowMs + delayMs))
                .build();
        return new Delayed(late, scheduled, Duration.ofMillis(delayMs));
    }

    /** The delay becomes negative, so that the message does not wait again when it is passed on. */
    private static BrokerMessage afterDelay(BrokerMessage message, long delayMs) {
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        if (headers.remove(BrokerMessage.DELAY) != null) {
            return message.withHeaders(headers);
        }
        boolean wasNarrow = headers.getOrDefault(BrokerMessage.EXCHANGE_DELAY, TypedValues.NULL)
                .hasInt32();
        headers.put(
                BrokerMessage.EXCHANGE_DELAY,
                wasNarrow ? TypedValue.newBuilder().setInt32((int) -delayMs).build() : TypedValues.of(-delayMs));
        return message.withHeaders(headers);
    }

    private void add(
            List<MessageCopy> copies,
            Collection<DeclaredQueue> queues,
            BrokerMessage message,
            LogRecord record,
            @Nullable Record scheduled,
            Duration delay) {
        for (DeclaredQueue queue : queues) {
            if (queue.hasTemporary()) {
                copies.add(new MessageCopy.Temporary(queue, message, delay));
                continue;
            }
            TopicRow topic = state.image().topic(queue.getLogged().getTopicId());
            QueueDeclaration declaration = queue.getDeclaration();
            if (topic != null) {
                boolean mayReject = scheduled == null && QueueSettings.rejectsWhenFull(declaration);
                Supplier<CompletableFuture<PublishOutcome>> whenFull =
                        mayReject ? () -> overflow(declaration, message) : null;
                copies.add(new MessageCopy.Logged(topic, null, record, scheduled, whenFull));
            }
        }
    }

    /** Nothing stores the dead letter for a further attempt, so the publisher learns if it fails. */
    private CompletableFuture<PublishOutcome> overflow(QueueDeclaration queue, BrokerMessage message) {
        QueueSettings settings = QueueSettings.of(queue);
        String exchange = settings.deadLetterExchange();
        if (settings.overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX && exchange != null) {
            return deadLetters
                    .send(
                            queue.getNamespace(),
                            queue.getName(),
                            exchange,
                            settings.deadLetterRoutingKey(),
                            message,
                            DeadLetterRoute.Cause.MAXLEN,
                            new DeadLetterRoute.Attempts())
                    .handle((result, failure) -> failure == null ? PublishOutcome.REFUSED : PublishOutcome.NO_ROOM);
        }
        return CompletableFuture.completedFuture(PublishOutcome.REFUSED);
    }
}
