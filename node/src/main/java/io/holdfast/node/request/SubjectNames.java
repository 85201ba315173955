package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.List;

/** Parses the subjects and filters of requests, for all protocols. Each method throws a {@link Refusal}. */
public final class SubjectNames {
    /** In one list. */
    public static final int FILTERS_MAX = 1_000;

    private SubjectNames() {}

    public static Subject subject(String text) {
        try {
            return Subject.parse(text);
        } catch (InvalidSubjectException e) {
            throw refusal(e);
        }
    }

    public static SubjectFilter filter(String text) {
        try {
            return SubjectFilter.parse(text);
        } catch (InvalidSubjectException e) {
            throw refusal(e);
        }
    }

    public static List<SubjectFilter> filters(List<String> texts) {
        if (texts.size() > FILTERS_MAX) {
            throw Refusal.invalid("use at most " + FILTERS_MAX + " filters of subjects, not " + texts.size());
        }
        return texts.stream().map(SubjectNames::filter).toList();
    }

    private static Refusal refusal(InvalidSubjectException e) {
        return Refusal.invalid(String.valueOf(e.getMessage()));
    }
}
