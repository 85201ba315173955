package io.holdfast.consensus.subject;

import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records whose subject matches one of the filters.
 *
 * @param topic its name is the subject of records without one
 */
public record SubjectSelection(String topic, List<SubjectFilter> filters) {
    public boolean matches(LogRecord record) {
        return matchingSubject(record) != null;
    }

    /** The subject of the record; null if it does not match. */
    @Nullable
    Subject matchingSubject(LogRecord record) {
        Subject subject = RecordSubjects.of(record, topic);
        if (subject != null) {
            for (SubjectFilter filter : filters) {
                if (filter.matches(subject)) {
                    return subject;
                }
            }
        }
        return null;
    }
}
