package io.holdfast.node.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the subjects of new records in topics that list subjects. The records of other topics are not decoded. Any thread. */
final class SubjectRules {
    /** More than the headers that a bound queue adds to its copy of a record. */
    private static final int ADDED_HEADERS = 64;

    /** More than a header grows in that copy, and than an added header has on average. */
    private static final int GROWTH_BYTES_PER_HEADER = 32;

    private SubjectRules() {}

    /**
     * @param parts batches whose encoding is checked
     * @throws Refusal if the subject of a record is invalid, or is neither listed by the topic nor its name. Also if no queue
     *     could store the record
     */
    static void check(MetadataImage image, GroupId group, List<RecordBatch> parts, int storedBytesMax) {
        TopicRow topic = image.topic(group.topicId());
        if (topic == null || !appliesTo(topic)) {
            return;
        }
        Set<Subject> checked = new HashSet<>();
        for (RecordBatch part : parts) {
            part.forEachStored(0, (offsetDelta, record) -> {
                checkRoomToGrow(record, storedBytesMax);
                RelayedDelays.check(image, record);
                Subject subject = subject(record);
                if (subject != null && checked.add(subject)) {
                    checkListed(image, topic, subject);
                }
            });
        }
    }

    /** The same for one record. */
    static void check(MetadataImage image, TopicRow topic, LogRecord record, int storedBytesMax) {
        if (!appliesTo(topic)) {
            return;
        }
        checkRoomToGrow(record, storedBytesMax);
        RelayedDelays.check(image, record);
        Subject subject = subject(record);
        if (subject != null) {
            checkListed(image, topic, subject);
        }
    }

    private static boolean appliesTo(TopicRow topic) {
        return topic.getConfig().getSubjectsCount() > 0 && !TopicRole.permits(topic, TopicUse.STORE_ANY_SUBJECT);
    }

    /** The relay would keep such a record, and all later ones, waiting for ever. */
    private static void checkRoomToGrow(LogRecord record, int storedBytesMax) {
        long headers = record.headers().size() + ADDED_HEADERS;
        if (headers > RecordBatch.HEADERS_MAX
                || record.sizeInBytes() + GROWTH_BYTES_PER_HEADER * headers > storedBytesMax) {
            throw BatchCheck.tooLarge(
                    "split the record, or send fewer headers: it leaves no room for the headers of a bound queue");
        }
    }

    private static @Nullable Subject subject(LogRecord record) {
        try {
            return RecordSubjects.checkedSubject(record.headers());
        } catch (InvalidSubjectException e) {
            throw refusal(e.getMessage() + " (header " + HeaderNames.SUBJECT + ")");
        }
    }

    private static void checkListed(MetadataImage image, TopicRow topic, Subject subject) {
        if (subject.toString().equals(topic.getName())) {
            return;
        }
        Home home = image.homes().of(subject);
        if (home == null || home.topic().getTopicId() != topic.getTopicId()) {
            throw refusal("correct the subject, or add it to the subjects of topic '" + topic.getName()
                    + "': the topic does not list '" + subject + "'");
        }
    }

    private static Refusal refusal(String message) {
        return Refusal.of(ErrorReason.ERROR_REASON_INVALID_BATCH, message);
    }
}
