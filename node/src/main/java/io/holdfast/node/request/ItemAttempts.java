package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.consensus.Timer;
import io.holdfast.node.metadata.RetryWindow;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends the items of a request until each has a final answer. The items may be in different Raft entries, so during an election some can
 * fail while others are stored. Only items that were certainly not stored are sent again. One instance per request.
 */
final class ItemAttempts<T, R> {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private final Function<List<T>, CompletableFuture<List<R>>> send;
    private final Function<R, ItemError> errorOf;
    private final RetryWindow window;
    private final Timer timer;

    /**
     * @param send never fails; completes with one answer per item, in order
     * @param errorOf returns an answer's error, which has no reason if the item was stored
     */
    ItemAttempts(
            Function<List<T>, CompletableFuture<List<R>>> send,
            Function<R, ItemError> errorOf,
            RetryWindow window,
            Timer timer) {
        this.send = send;
        this.errorOf = errorOf;
        this.window = window;
        this.timer = timer;
    }

    CompletableFuture<List<R>> run(List<T> items) {
        return send.apply(items).thenCompose(answers -> {
            List<Integer> again = new ArrayList<>();
            for (int i = 0; i < answers.size(); i++) {
                if (isWorthAnotherAttempt(errorOf.apply(answers.get(i)))) {
                    again.add(i);
                }
            }
            if (again.isEmpty() || !window.isOpenAfter(RETRY_NANOS)) {
                return CompletableFuture.completedFuture(answers);
            }
            return later(again.stream().map(items::get).toList()).thenApply(next -> {
                List<R> all = new ArrayList<>(answers);
                for (int i = 0; i < again.size(); i++) {
                    all.set(again.get(i), next.get(i));
                }
                return all;
            });
        });
    }

    private CompletableFuture<List<R>> later(List<T> items) {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        timer.schedule(() -> pause.complete(null), RETRY_NANOS);
        return pause.thenCompose(ok -> run(items));
    }

    private static boolean isWorthAnotherAttempt(ItemError error) {
        return error.getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
                && !error.containsMetadata(Refusal.OUT_OF_ORDER)
                && Cure.of(error.getReason(), error.getMetadataMap()) == Cure.WAITING;
    }
}
