package io.holdfast.node.queue.letters;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeadLetter;
import io.holdfast.v1.DeadLetterRedrivePlan;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.RedriveCounts;
import io.holdfast.v1.RedriveResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Plans and carries out redrives, a page at a time. Both choose the letters of a page with the same code. Any thread; does not block. */
final class RedrivePages {
    private static final int LETTERS_MAX = 1_000;

    private static final Set<ErrorReason> EXPECTED = Set.of(
            ErrorReason.ERROR_REASON_UNSPECIFIED,
            ErrorReason.ERROR_REASON_DEAD_LETTER_REDRIVEN,
            ErrorReason.ERROR_REASON_RECORD_NOT_FOUND,
            ErrorReason.ERROR_REASON_DEAD_LETTER_NOT_FOUND);

    private final LetterTopics topics;
    private final Redriver redriver;

    RedrivePages(LetterTopics topics, Redriver redriver) {
        this.topics = topics;
        this.redriver = redriver;
    }

    /**
     * @param chosen the letters that can be redriven
     * @param results one for each letter of the page that the filter chooses
     */
    record RedrivePage(List<DeadLetter> chosen, List<RedriveResult> results, DeadLetterCursor next) {
        RedriveCounts counts() {
            RedriveCounts.Builder counts = RedriveCounts.newBuilder();
            for (RedriveResult result : results) {
                switch (result.getError().getReason()) {
                    case ERROR_REASON_UNSPECIFIED -> counts.setRedriven(counts.getRedriven() + 1);
                    case ERROR_REASON_DEAD_LETTER_REDRIVEN -> counts.setRedrivenBefore(counts.getRedrivenBefore() + 1);
                    case ERROR_REASON_RECORD_NOT_FOUND -> counts.setGone(counts.getGone() + 1);
                    case ERROR_REASON_DEAD_LETTER_NOT_FOUND -> counts.setUnknown(counts.getUnknown() + 1);
                    default -> counts.setFailed(counts.getFailed() + 1);
                }
            }
            return counts.build();
        }

        Optional<ItemError> firstFailure() {
            return results.stream()
                    .map(RedriveResult::getError)
                    .filter(error -> !EXPECTED.contains(error.getReason()))
                    .findFirst();
        }
    }

    /** The next page of a plan. When the plan has reached its limit, its range ends there. */
    CompletableFuture<RedrivePage> plan(
            RequestContext context,
            GroupRow group,
            LetterTopic letters,
            DeadLetterRedrivePlan terms,
            DeadLetterCursor from,
            int pageSize) {
        ReasonFilter filter = new ReasonFilter(terms.getFilter());
        long left = terms.hasLettersMax() ? terms.getLettersMax() - from.taken() : Long.MAX_VALUE;
        if (left <= 0) {
            return CompletableFuture.completedFuture(new RedrivePage(List.of(), List.of(), endingAt(from)));
        }
        return topics.read(context, letters, from.range(), from.offset(), LETTERS_MAX)
                .thenApply(slice -> filter.choose(slice, LETTERS_MAX))
                .thenCompose(slice -> redriver.plan(context, group, slice.letters())
                        .thenApply(results -> page(slice, results, from, pageSize, left)));
    }

    private static RedrivePage page(
            LetterTopics.Slice slice, List<RedriveResult> results, DeadLetterCursor from, int pageSize, long left) {
        List<DeadLetter> chosen = new ArrayList<>();
        int seen = 0;
        while (seen < results.size() && chosen.size() < Math.min(pageSize, left)) {
            if (!results.get(seen).hasError()) {
                chosen.add(Objects.requireNonNull(slice.letters().get(seen).place()));
            }
            seen++;
        }
        long offset = chosen.size() == Math.min(pageSize, left)
                ? chosen.get(chosen.size() - 1).getLetterOffset() + 1
                : slice.nextOffset();
        DeadLetterCursor next = new DeadLetterCursor(from.range(), offset, from.taken() + chosen.size());
        return new RedrivePage(chosen, results.subList(0, seen), chosen.size() == left ? endingAt(next) : next);
    }

    private static DeadLetterCursor endingAt(DeadLetterCursor cursor) {
        return new DeadLetterCursor(
                cursor.range().toBuilder().setBeforeOffset(cursor.offset()).build(), cursor.offset(), cursor.taken());
    }

    /** Redrives the next page of a plan. */
    CompletableFuture<RedrivePage> run(
            RequestContext context,
            GroupRow group,
            LetterTopic letters,
            DeadLetterRedrivePlan plan,
            DeadLetterCursor from,
            int pageSize) {
        return plan(context, group, letters, plan, from, pageSize)
                .thenCompose(page -> redriver.run(context, group, page.chosen())
                        .thenApply(results -> new RedrivePage(
                                page.chosen(),
                                Stream.concat(page.results().stream().filter(RedriveResult::hasError), results.stream())
                                        .toList(),
                                page.next())));
    }
}
