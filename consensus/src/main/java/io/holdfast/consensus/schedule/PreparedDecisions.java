package io.holdfast.consensus.schedule;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.internal.v1.CancelCommand;
import io.holdfast.internal.v1.CancelReply;
import io.holdfast.internal.v1.PreparedDecision;
import io.holdfast.v1.ErrorReason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The leader's side of commits and rollbacks. It proposes a decision if the record is undecided, and then answers with the decision that the
 * table has. So of two decisions that race, both learn the one that was applied first. Any thread.
 */
public final class PreparedDecisions {
    private final Replica replica;
    private final ReplicaSchedule.Log log;
    private final Executor executor;

    /** @param isRepeated whether another request has made the decision */
    public record Result(PreparedDecision decision, boolean isRepeated) {}

    PreparedDecisions(Replica replica, ReplicaSchedule.Log log, Executor executor) {
        this.replica = replica;
        this.log = log;
        this.executor = executor;
    }

    /** @param dedupWindowMs of the topic; 0 if it has none */
    public CompletableFuture<Result> commit(long number, String messageId, long dedupWindowMs) {
        return decide(
                number, messageId, true, row -> log.append(row, dedupWindowMs).thenApply(appendMs -> true));
    }

    public CompletableFuture<Result> rollBack(long number, String messageId) {
        return decide(number, messageId, false, row -> {
            CancelCommand command = CancelCommand.newBuilder()
                    .addKeys(row.position().toKey())
                    .setRollsBack(true)
                    .build();
            return replica.activate()
                    .thenCompose(ok -> replica.propose(ScheduleTable.TYPE, command, CancelReply.parser()))
                    .thenApply(reply -> reply.getCancelled(0));
        });
    }

    private interface Proposal {
        /** Completes with whether it has decided the record. */
        CompletableFuture<Boolean> make(ScheduledRecord row);
    }

    private CompletableFuture<Result> decide(long number, String messageId, boolean commits, Proposal proposal) {
        Supplier<CompletableFuture<Boolean>> attempt = () -> propose(number, messageId, proposal);
        // A new leader may not have applied the prepare yet. Only a miss pays for the barrier.
        return CompletableFuture.supplyAsync(attempt, executor)
                .thenCompose(proposed -> proposed)
                .thenCompose(isMine -> isMine
                        ? CompletableFuture.completedFuture(true)
                        : replica.barrier().thenComposeAsync(ok -> attempt.get(), executor))
                .handleAsync(
                        (isMine, failure) -> {
                            PreparedDecision decision = replica.ask(
                                            ScheduleTable.TYPE, table -> Optional.ofNullable(table.decision(number)))
                                    .orElse(null);
                            if (decision == null || !decision.getMessageId().equals(messageId)) {
                                if (failure != null) {
                                    throw new CompletionException(FutureFailures.of(failure));
                                }
                                if (!isMine) {
                                    throw notFound();
                                }
                                // The decision of another record has just taken its row.
                                return new Result(
                                        PreparedDecision.newBuilder()
                                                .setCommitted(commits)
                                                .build(),
                                        false);
                            }
                            if (decision.getCommitted() != commits) {
                                throw Refusal.of(
                                        ErrorReason.ERROR_REASON_ALREADY_DECIDED,
                                        "compare the record with your database: it was "
                                                + (commits ? "rolled back" : "committed")
                                                + " before, and the first decision stays");
                            }
                            return new Result(decision, failure != null || !isMine);
                        },
                        executor);
    }

    private CompletableFuture<Boolean> propose(long number, String messageId, Proposal proposal) {
        ScheduledRecord row = replica.ask(
                        ScheduleTable.TYPE, table -> Optional.ofNullable(table.get(SchedulePosition.prepared(number))))
                .orElse(null);
        if (row == null) {
            return CompletableFuture.completedFuture(false);
        }
        PreparedRecord record = PreparedRecord.of(row.row());
        return record.messageId().equals(messageId) ? proposal.make(row) : CompletableFuture.completedFuture(false);
    }

    private static Refusal notFound() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_SCHEDULE_NOT_FOUND,
                "check the schedule id and the message id: no prepared record has both, or its decision is no longer known");
    }
}
