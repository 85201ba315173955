package io.holdfast.consensus.relay;

import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether records are relayed to bound queues, and on which terms. Null stands for records that are not relayed. Pure functions.
 */
public final class RelayRules {
    private RelayRules() {}

    /**
     * For a batch from a client or from the outbox of an MQTT session, whose subjects were checked against this image.
     *
     * @param isRouted whether its sender serves the subscribers. An outbox serves only the live ones
     */
    public static @Nullable RelayTerms ofAccepted(
            MetadataImage image, long topicId, long producerId, boolean isRouted) {
        TopicRow topic = image.topicIncludingDeleted(topicId);
        boolean isOfOutbox = producerId >= ProducerIdSpace.OUTBOXES_FROM;
        if (topic == null || !(isOfOutbox || (!isRouted && listsSubjects(topic)))) {
            return null;
        }
        RelayTerms.Builder terms = RelayTerms.newBuilder().setIsChecked(true);
        Subject name = isOfOutbox ? null : RecordSubjects.ofTopic(topic.getName());
        Home home = name == null ? null : image.homes().of(name);
        if (name != null && (home == null || home.topic().getTopicId() != topicId)) {
            terms.setForeignSubject(topic.getName());
        } else if (home != null && !home.isByName()) {
            terms.setDefaultSubject(topic.getName());
        }
        return now(image, terms);
    }

    /** For dead letters, which can have any subject. */
    public static @Nullable RelayTerms ofUnchecked(MetadataImage image, long topicId) {
        TopicRow topic = image.topic(topicId);
        return topic != null && listsSubjects(topic) ? now(image, RelayTerms.newBuilder()) : null;
    }

    /**
     * For a scheduled record that is due. It gets the bindings of this moment.
     *
     * @param accepted empty if the schedule has no decision, as for a record from a backup
     */
    static @Nullable RelayTerms ofDue(MetadataImage image, long topicId, RelayTerms accepted) {
        TopicRow topic = image.topic(topicId);
        return topic != null && (accepted.getIsChecked() || listsSubjects(topic) || topic.getEndedClaimsCount() > 0)
                ? now(image, accepted.toBuilder())
                : null;
    }

    private static boolean listsSubjects(TopicRow topic) {
        return topic.getConfig().getSubjectsCount() > 0;
    }

    private static RelayTerms now(MetadataImage image, RelayTerms.Builder terms) {
        return terms.setRoutesVersion(image.routesVersion()).build();
    }

    /** The subject with which a waiting record is routed; null to leave it out. The permission to write to a topic opens no other subjects. */
    public static @Nullable Subject subject(MetadataImage image, TopicRow topic, RelayTerms terms, LogRecord record) {
        if (!terms.getIsChecked()) {
            return uncheckedSubject(image, topic, record);
        }
        Subject subject = RecordSubjects.subject(record.headers());
        if (subject == null) {
            return terms.getDefaultSubject().isEmpty() ? null : RecordSubjects.ofTopic(terms.getDefaultSubject());
        }
        return subject.toString().equals(terms.getForeignSubject()) ? null : subject;
    }

    /** Null unless the topic is or was the home. A record without a subject has its topic's name, but only if the topic lists that. */
    private static @Nullable Subject uncheckedSubject(MetadataImage image, TopicRow topic, LogRecord record) {
        String name = topic.hasDeletedHome() ? topic.getDeletedHome().getName() : topic.getName();
        Subject subject = RecordSubjects.of(record, name);
        if (subject == null || TopicRole.ofName(name) == TopicRole.FALLBACK) {
            return subject;
        }
        Home home = image.homes().of(subject);
        boolean isHere = home != null && home.topic().getTopicId() == topic.getTopicId();
        boolean isByName = (home == null || home.isByName())
                && subject.toString().equals(name)
                && (isHere || topic.hasDeletedHome());
        return (isByName ? RecordSubjects.subject(record.headers()) != null : isHere)
                        || topic.getEndedClaimsList().stream()
                                .anyMatch(claim ->
                                        SubjectFilter.parse(claim.getFilter()).matches(subject))
                ? subject
                : null;
    }
}
