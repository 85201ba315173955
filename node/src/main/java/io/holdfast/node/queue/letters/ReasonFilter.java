package io.holdfast.node.queue.letters;

import io.holdfast.consensus.Refusal;
import io.holdfast.text.BoundedRegex;
import io.holdfast.v1.DeadLetterFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Chooses dead letters by their reasons. For one request; one thread at a time. */
final class ReasonFilter {
    private static final int CHARACTERS_MAX = 1_000;

    /** With a slow regular expression, a page ends early. */
    private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final @Nullable BoundedRegex regex;
    private final @Nullable String pattern;

    /** @throws Refusal if the filter is invalid */
    ReasonFilter(DeadLetterFilter filter) {
        if (filter.getRegex().length() > CHARACTERS_MAX || filter.getReason().length() > CHARACTERS_MAX) {
            throw Refusal.invalid("use a filter of at most " + CHARACTERS_MAX + " characters");
        }
        regex = filter.getRegex().isEmpty() ? null : compile(filter.getRegex());
        pattern = filter.hasReason() ? ReasonCounts.pattern(filter.getReason()) : null;
    }

    static BoundedRegex compile(String regex) {
        try {
            return new BoundedRegex(
                    regex,
                    () -> Refusal.invalid(
                            "use a simpler regular expression in the filter: this one can take too many steps"));
        } catch (PatternSyntaxException e) {
            throw Refusal.invalid("correct the regular expression of the filter: " + e.getDescription());
        }
    }

    /** The first letters of a slice that the filter chooses, and where to continue after them. */
    LetterTopics.Slice choose(LetterTopics.Slice slice, int lettersMax) {
        long deadline = System.nanoTime() + PAGE_NANOS;
        List<StoredDeadLetter> chosen = new ArrayList<>();
        for (StoredDeadLetter letter : slice.letters()) {
            if (matches(letter.reason())) {
                chosen.add(letter);
            }
            if (chosen.size() == lettersMax || System.nanoTime() - deadline > 0) {
                return new LetterTopics.Slice(chosen, letter.stored().getOffset() + 1);
            }
        }
        return new LetterTopics.Slice(chosen, slice.nextOffset());
    }

    private boolean matches(String reason) {
        return (pattern == null || pattern.equals(ReasonCounts.pattern(reason)))
                && (regex == null || regex.isFoundIn(reason));
    }
}
