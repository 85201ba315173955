package io.holdfast.node.thinclient;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.internal.v1.ProducerToken;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Record;
import java.time.Duration;
import java.util.List;

/**
 * The rules of a topic for records, as a producer's token has them. The topic can change between the attempts of a request, but the token
 * cannot. No attempt sends a request with a record that breaks these rules, so even a retry knows that nothing is stored. Immutable.
 */
final class TokenRules {
    /** Each request and each response carries them. */
    static final int SUBJECTS_MAX = 100;

    /** Far more than the clocks of two attempts differ. */
    private static final long MARGIN_MS = Duration.ofDays(1).toMillis();

    private final String topic;
    private final int recordBytesMax;
    private final List<SubjectFilter> subjects;

    TokenRules(String topic, ProducerToken token) {
        this.topic = topic;
        this.recordBytesMax = token.getRecordBytesMax();
        this.subjects = SubjectNames.filters(token.getSubjectsList());
    }

    /** For a new token. It must permit all that the topic permits, or its client would send a record again without end. */
    static List<String> subjectsOf(TopicRow topic) {
        List<String> listed = topic.getConfig().getSubjectsList();
        return listed.size() > SUBJECTS_MAX || TopicRole.permits(topic, TopicUse.STORE_ANY_SUBJECT)
                ? List.of()
                : listed;
    }

    boolean permits(LogRecord record) {
        try {
            Subject subject = subjects.isEmpty() ? null : RecordSubjects.checkedSubject(record.headers());
            return record.sizeInBytes() <= recordBytesMax && (subject == null || isListed(subject));
        } catch (InvalidSubjectException e) {
            return false;
        }
    }

    private boolean isListed(Subject subject) {
        return subject.toString().equals(topic) || subjects.stream().anyMatch(filter -> filter.matches(subject));
    }

    /** Whether another attempt may send a record that this one has refused. */
    boolean mayPermit(Record refused, long nowMs) {
        try {
            return permits(RecordConversion.toLog(refused, nowMs + MARGIN_MS));
        } catch (Refusal malformed) {
            return false;
        }
    }
}
