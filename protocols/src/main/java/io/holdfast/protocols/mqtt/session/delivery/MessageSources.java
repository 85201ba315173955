package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.node.request.Need;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.delivery.InFlightPackets.Packet;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Action;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the next stored message for an MQTT session, and applies its subscriptions to it. Only on the thread of the session. */
final class MessageSources {
    private final DeliveryContext resources;
    private final SessionConnection client;
    private final SubscriptionTable table;
    final SessionReadAhead readAhead;
    final RetainedScans retained;
    final SessionLog log;
    final SharedInbox shared;
    private boolean prefersShared;

    MessageSources(
            DeliveryContext resources,
            SessionConnection client,
            SubscriptionTable table,
            int receiveMax,
            Runnable hasMessages) {
        this.resources = resources;
        this.client = client;
        this.table = table;
        readAhead =
                new SessionReadAhead(resources.readAhead(), client.listener().connection(), client.thread());
        log = new SessionLog(resources, client, readAhead, hasMessages);
        retained = new RetainedScans(
                resources.retained().of(readAhead),
                (messages, subscriptions, inFlight) ->
                        new LogCopies(resources, client, log, unread(inFlight)).search(messages, subscriptions),
                readAhead,
                client.thread(),
                resources.logs().timer(),
                hasMessages);
        shared = new SharedInbox(receiveMax, hasMessages);
    }

    /** The positions in the logs, moved back to these records. */
    private Map<Long, List<Long>> unread(List<OutgoingMessage.InLog> inFlight) {
        Map<Long, List<Long>> offsets = log.positions();
        for (OutgoingMessage.InLog at : inFlight) {
            offsets.computeIfPresent(
                    at.topicId(),
                    (id, next) -> IntStream.range(0, next.size())
                            .mapToObj(p -> Math.min(next.get(p), p == at.partition() ? at.offset() : Long.MAX_VALUE))
                            .toList());
        }
        return offsets;
    }

    /** Retained messages come first, so that none follows a newer message of its subject. */
    @Nullable
    OutgoingMessage poll() {
        OutgoingMessage next = retained.poll();
        if (next != null) {
            return next;
        }
        prefersShared = !prefersShared;
        next = prefersShared ? shared.poll() : null;
        if (next == null && retained.isEmpty()) {
            next = pollLog();
        }
        return next == null ? shared.poll() : next;
    }

    private @Nullable OutgoingMessage pollLog() {
        for (LoggedMessage next = log.poll(); next != null; next = log.poll()) {
            SubscriptionMatch match = match(next);
            if (match != null) {
                return OutgoingMessage.of(
                        next.message(),
                        match,
                        new OutgoingMessage.InLog(next.topicId(), next.partition(), next.offset()));
            }
        }
        return null;
    }

    /** Null if the message is not for the session, or has come live. */
    private @Nullable SubscriptionMatch match(LoggedMessage logged) {
        List<ActiveSubscription> all =
                table.matching(logged.message().subject(), (one, filter) -> one.takes(logged, client));
        SubscriptionMatch match = SubscriptionMatch.of(all);
        if (match == null || all.stream().noneMatch(ActiveSubscription::readsLogs)) {
            return null;
        }
        Qos highest = all.stream()
                .map(one -> one.qosOf(logged))
                .max(Comparator.comparingInt(Qos::level))
                .orElseThrow();
        return match.withQos(highest);
    }

    /** See {@link QosSender.Session#find}. A delivery that has begun outlives its subscription, but not the permission. */
    CompletableFuture<Optional<OutgoingMessage>> find(Packet unacked, List<OutgoingMessage.InLog> later) {
        CompletableFuture<SessionReadAhead.Page<Optional<LiveMessage>>> found;
        if (unacked.origin instanceof OutgoingMessage.InLog at) {
            found = readAhead.read(
                    () -> resources
                            .logs()
                            .find(at.topicId(), at.partition(), at.offset())
                            .thenApply(logged -> logged.map(LoggedMessage::message)),
                    message -> message.stream().toList(),
                    (message, held) -> held.stream().findFirst());
        } else {
            Subject subject = ((OutgoingMessage.IsRetained) unacked.origin).subject();
            found = retained.find(subject, table.matching(subject, (one, filter) -> true), later);
        }
        return found.thenApplyAsync(
                page -> {
                    page.memory().sending();
                    readAhead.polled(page.memory());
                    return page.content().filter(this::isPermitted).map(one -> again(one, unacked));
                },
                client.thread());
    }

    /** The positions and scans stay. */
    void stop() {
        log.stop();
        retained.stop();
        readAhead.close();
    }

    private boolean isPermitted(LiveMessage message) {
        String subject = message.subject().toString();
        Home home = resources.image().homes().of(message.subject());
        boolean isByName = subject.equals(message.home()) && home != null && home.isByName();
        return may(Need.subject(Action.ACTION_CONSUME, subject))
                && (!isByName || may(Need.topic(Action.ACTION_CONSUME, subject)));
    }

    private boolean may(Need need) {
        return resources.node().access().may(client.context().principal(), need);
    }

    private OutgoingMessage again(LiveMessage message, Packet unacked) {
        SubscriptionMatch match = SubscriptionMatch.of(table.matching(message.subject(), (one, filter) -> true));
        return new OutgoingMessage(
                message,
                unacked.qos,
                unacked.origin instanceof OutgoingMessage.IsRetained || (match != null && match.retains(message)),
                match == null ? List.of() : match.ids(),
                unacked.origin);
    }
}
