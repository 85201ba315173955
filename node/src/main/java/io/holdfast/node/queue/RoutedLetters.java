package io.holdfast.node.queue;

import io.holdfast.consensus.queue.DeadLetterSource;
import io.holdfast.consensus.queue.DeadLetterSource.DeadLetter;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.DeadLetterExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends dead records to the exchange of their group, in order and at least once: the partition keeps each until the exchange has answered
 * for it and for all before it. Any thread.
 */
final class RoutedLetters {
    private final DeadLetterRoute exchanges;

    RoutedLetters(DeadLetterRoute exchanges) {
        this.exchanges = exchanges;
    }

    /** Completes with whether there were any letters. Fails if some must be sent again. */
    CompletableFuture<Boolean> send(DeadLetterSource source, GroupRow group, List<DeadLetter> letters) {
        List<CompletableFuture<Result>> answers = new ArrayList<>();
        for (DeadLetter letter : letters) {
            CompletableFuture<Result> answer =
                    CompletableFuture.completedFuture(letter).thenCompose(one -> send(group, one));
            answers.add(answer);
            if (answer.isCompletedExceptionally()) {
                break; // the next letter could succeed, and would then precede this one
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        return all.exceptionally(reportedBelow -> null)
                .thenCompose(ok -> note(source, group, letters, answers))
                .thenCompose(ok -> all)
                .thenApply(ok -> !letters.isEmpty());
    }

    private CompletableFuture<Result> send(GroupRow group, DeadLetter letter) {
        LogRecord content = letter.content();
        if (content == null || !group.getConfig().hasDeadLetterExchange()) {
            return CompletableFuture.completedFuture(Result.UNWANTED);
        }
        DeadLetterExchange target = group.getConfig().getDeadLetterExchange();
        String queue = target.getQueue().isEmpty() ? group.getTopic() : target.getQueue();
        return exchanges.send(
                target.getNamespace().isEmpty() ? "/" : target.getNamespace(),
                queue,
                target.getExchange(),
                target.hasRoutingKey() ? target.getRoutingKey() : null,
                MessageRecords.toMessage(RecordConversion.toApi(content), queue),
                cause(letter.dead().getRoutedAs()));
    }

    private static Cause cause(DeathCause cause) {
        return switch (cause) {
            case DEATH_CAUSE_EXPIRED -> Cause.EXPIRED;
            case DEATH_CAUSE_OVERFLOWED -> Cause.MAXLEN;
            case DEATH_CAUSE_FAILED -> Cause.DELIVERY_LIMIT;
            default -> Cause.REJECTED;
        };
    }

    /** Tells the partition the answers before the first failure. */
    private static CompletableFuture<?> note(
            DeadLetterSource source,
            GroupRow group,
            List<DeadLetter> letters,
            List<CompletableFuture<Result>> answers) {
        List<Long> kept = new ArrayList<>();
        int count = 0;
        for (; count < answers.size() && !answers.get(count).isCompletedExceptionally(); count++) {
            DeadLetter letter = letters.get(count);
            Result result = answers.get(count).join();
            if (result == Result.UNFIT || (result == Result.UNWANTED && isKept(group, letter))) {
                kept.add(letter.dead().getNumber());
            }
        }
        return count == 0
                ? CompletableFuture.completedFuture(null)
                : source.routed(
                        group.getGroupId(), letters.get(count - 1).dead().getNumber() + 1, kept);
    }

    /** Whether a letter that reached no queue goes to the dead-letter topic. All do if the group no longer has an exchange. */
    private static boolean isKept(GroupRow group, DeadLetter letter) {
        Cause cause = cause(letter.dead().getRoutedAs());
        return cause == Cause.REJECTED
                || cause == Cause.DELIVERY_LIMIT
                || !group.getConfig().hasDeadLetterExchange();
    }
}
