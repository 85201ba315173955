package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.protocols.queues.exchange.route.MessageRoute;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.record.DeclaredNames;
import io.holdfast.record.WallClock;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.RoutingKeySubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Record;
import org.jspecify.annotations.Nullable;

/** Makes the copies of a message that reaches {@code amq.topic} for its subject: for a topic, stored MQTT sessions, and live subscribers. */
final class SubjectCopies {
    private SubjectCopies() {}

    /** Decides whether the sender may publish to a subject. */
    interface Permission {
        boolean allows(Subject subject, @Nullable Home home);
    }

    /** Adds them to the copies for the queues. */
    static void add(
            MetadataImage image,
            BrokerMessage message,
            MessageRoute route,
            CopyRouter.Routed made,
            Permission permission) {
        Subject subject = route.reachesSubjects() || route.reachesSubjectsDelayed()
                ? RoutingKeySubjects.subject(message.routingKey())
                : null;
        Home home = subject == null ? null : home(image, subject);
        if (subject == null || !permission.allows(subject, home)) {
            return;
        }
        Subject replyTo = replyTo(message);
        TopicRow topic = home == null ? FallbackTopic.forSessions(image, subject) : home.topic();
        if (topic != null) {
            made.copies()
                    .removeIf(copy -> copy instanceof MessageCopy.Logged logged
                            && logged.topic().getTopicId() == topic.getTopicId());
            made.copies()
                    .add(
                            route.reachesSubjects()
                                    ? new MessageCopy.Logged(
                                            topic,
                                            subject,
                                            RecordSubjects.with(made.record(), subject, replyTo),
                                            null,
                                            null)
                                    : scheduled(topic, subject, message));
        }
        if (route.reachesSubjects()) {
            made.copies()
                    .add(new MessageCopy.Live(new LiveMessage(
                            subject,
                            replyTo,
                            made.record(),
                            topic == null ? null : topic.getName(),
                            LiveMessage.Origin.PUBLISHER)));
        }
    }

    /** A queue gets only what its bindings match, even if a routing key happens to be its name. */
    private static @Nullable Home home(MetadataImage image, Subject subject) {
        Home home = image.homes().of(subject);
        boolean isQueue =
                home != null && home.isByName() && image.groups().get(subject.toString(), DeclaredNames.GROUP) != null;
        return isQueue ? null : home;
    }

    static @Nullable Subject replyTo(BrokerMessage message) {
        return ReplyAddresses.inbox(message.properties().text(MessageProperty.REPLY_TO));
    }

    private static MessageCopy scheduled(TopicRow topic, Subject subject, BrokerMessage message) {
        long nowMs = WallClock.millis();
        Record record = CopyRouter.delayed(RoutingKeys.withoutHidden(message), nowMs).record().toBuilder()
                .setSubject(subject.toString())
                .build();
        return new MessageCopy.Logged(topic, subject, RecordConversion.toLog(record, nowMs), record, null);
    }
}
