package io.holdfast.consensus.filter;

import io.holdfast.v1.QueueConfig;
import java.util.List;
import java.util.Set;

/**
 * The records that a queue group wants: those that match both parts. It changes only for a group that consumes a stream. Immutable.
 *
 * @param subjects filters of which one must match the subject; empty for all subjects
 * @param headers the text of a {@link HeaderFilter}; empty for all headers
 */
public record GroupFilter(List<String> subjects, String headers) {
    public static GroupFilter of(QueueConfig config) {
        return new GroupFilter(config.getSubjectsList(), config.getFilter());
    }

    /** Whether the group wants only some records. */
    public boolean isSelective() {
        return !subjects.isEmpty() || !headers.isEmpty();
    }

    /** Like {@code equals}, but the subjects can have any order. */
    public boolean isSameAs(GroupFilter other) {
        return headers.equals(other.headers) && Set.copyOf(subjects).equals(Set.copyOf(other.subjects));
    }

    /** Both parts, for people. */
    public String text() {
        String listed = String.join(", ", subjects);
        return headers.isEmpty() ? listed : (listed.isEmpty() ? "records" : listed) + " with " + headers;
    }
}
