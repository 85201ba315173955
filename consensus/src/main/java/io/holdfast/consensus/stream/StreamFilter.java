package io.holdfast.consensus.stream;

import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.List;

/**
 * The records of a stream that a reader wants.
 *
 * @param subjects one of them must match; empty for all
 * @param lastPerSubjectUntil before this offset, only the last record of each subject counts
 */
public record StreamFilter(List<SubjectFilter> subjects, long lastPerSubjectUntil) {
    public static final StreamFilter ALL = new StreamFilter(List.of(), 0);

    public StreamFilter {
        subjects = subjects.stream().anyMatch(filter -> filter.toString().equals(">")) ? List.of() : subjects;
    }

    public static StreamFilter of(List<String> subjects, long lastPerSubjectUntil) {
        return new StreamFilter(subjects.stream().map(SubjectFilter::parse).toList(), lastPerSubjectUntil);
    }

    public boolean matches(Subject subject) {
        for (SubjectFilter filter : subjects) {
            if (filter.matches(subject)) {
                return true;
            }
        }
        return subjects.isEmpty();
    }

    /** Empty if a filter has a wildcard. */
    List<Subject> exactSubjects() {
        return subjects.stream().allMatch(SubjectFilter::isExact)
                ? subjects.stream()
                        .map(filter -> Subject.parse(filter.toString()))
                        .toList()
                : List.of();
    }
}
