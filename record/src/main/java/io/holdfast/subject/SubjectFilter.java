package io.holdfast.subject;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of subjects. It is written like a subject, with two wildcards: {@code *} stands for one token, and {@code >} at the end for one or
 * more. Immutable. It keeps only its text, because a node holds very many filters.
 */
public final class SubjectFilter {
    private final String text;
    private final boolean isExact;

    private SubjectFilter(String text, boolean isExact) {
        this.text = text;
        this.isExact = isExact;
    }

    /** @throws InvalidSubjectException if the text is not a filter */
    public static SubjectFilter parse(String text) {
        Tokens.check(text, "filter");
        List<String> tokens = Tokens.split(text);
        int rest = tokens.indexOf(Tokens.REST);
        if (rest >= 0 && rest < tokens.size() - 1) {
            throw new InvalidSubjectException(
                    "use > only as the last token of a filter: '" + text + "' continues after it");
        }
        return new SubjectFilter(text, tokens.stream().noneMatch(Tokens::isWildcard));
    }

    /** The filter that matches only this subject. */
    public static SubjectFilter of(Subject subject) {
        return new SubjectFilter(subject.toString(), true);
    }

    /** Whether it has no wildcard. */
    public boolean isExact() {
        return isExact;
    }

    /** The tokens, including wildcards. */
    public List<String> tokens() {
        return Tokens.split(text);
    }

    /** The tokens before the first wildcard. */
    public List<String> head() {
        return tokens().stream().takeWhile(token -> !Tokens.isWildcard(token)).toList();
    }

    public boolean matches(Subject subject) {
        return isExact ? text.equals(subject.toString()) : compare(subject.toString(), false);
    }

    /** Whether it matches every subject that the other filter matches. */
    public boolean covers(SubjectFilter other) {
        return compare(other.text, false);
    }

    /** Whether a subject exists that both filters match. */
    public boolean overlaps(SubjectFilter other) {
        return compare(other.text, true);
    }

    /** @param oneIsEnough whether one of the other's subjects must match, or all */
    private boolean compare(String other, boolean oneIsEnough) {
        int ours = 0;
        int theirs = 0;
        while (ours < text.length() && theirs < other.length()) {
            int ourEnd = tokenEnd(text, ours);
            int theirEnd = tokenEnd(other, theirs);
            if (is('>', text, ours, ourEnd)) {
                return true;
            }
            if (is('>', other, theirs, theirEnd)) {
                return oneIsEnough;
            }
            boolean fits = is('*', text, ours, ourEnd)
                    || (oneIsEnough && is('*', other, theirs, theirEnd))
                    || (ourEnd - ours == theirEnd - theirs && text.regionMatches(ours, other, theirs, ourEnd - ours));
            if (!fits) {
                return false;
            }
            ours = ourEnd + 1;
            theirs = theirEnd + 1;
        }
        return ours >= text.length() && theirs >= other.length();
    }

    private static int tokenEnd(String text, int start) {
        int dot = text.indexOf('.', start);
        return dot < 0 ? text.length() : dot;
    }

    private static boolean is(char wildcard, String text, int start, int end) {
        return end == start + 1 && text.charAt(start) == wildcard;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SubjectFilter filter && text.equals(filter.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }

    /** Whether some subject matches a filter of each list. An empty list stands for all subjects. */
    public static boolean anyOverlap(List<String> some, List<String> others) {
        List<SubjectFilter> parsed = others.stream().map(SubjectFilter::parse).toList();
        return some.isEmpty()
                || others.isEmpty()
                || some.stream()
                        .map(SubjectFilter::parse)
                        .anyMatch(one -> parsed.stream().anyMatch(one::overlaps));
    }
}
