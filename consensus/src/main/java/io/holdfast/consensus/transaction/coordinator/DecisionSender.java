package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.internal.v1.ActiveTransaction;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.v1.TransactionState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the commit or abort of one transaction to its participants, until each has applied it. Nothing here is stored: a new leader starts
 * again with all participants, for which a repeated end changes nothing. Any thread.
 */
final class DecisionSender {
    private final TransactionEnd end;
    private final TransactionOperation finish;
    private final Set<Participant> remaining;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private boolean isSending;

    DecisionSender(ActiveTransaction decided) {
        end = TransactionEnd.newBuilder()
                .setProducerId(decided.getStamp().getProducerId())
                .setNumber(decided.getStamp().getNumber())
                .setDeadlineMs(decided.getStamp().getDeadlineMs())
                .setCommit(decided.getState() == TransactionState.TRANSACTION_STATE_COMMITTING)
                .build();
        finish = TransactionOperation.newBuilder()
                .setId(decided.getStamp().getId())
                .setFinish(end.getNumber())
                .build();
        remaining = new LinkedHashSet<>(decided.getParticipantsList());
    }

    /** Sends the end to the participants that have not confirmed it, unless an attempt is in flight. */
    void send(Participants participants) {
        List<Participant> asked;
        synchronized (this) {
            if (isSending || done.isDone()) {
                return;
            }
            isSending = true;
            asked = List.copyOf(remaining);
        }
        participants.end(end, asked).whenComplete((ended, failure) -> {
            synchronized (this) {
                if (failure == null) {
                    ended.forEach(remaining::remove);
                }
                if (!remaining.isEmpty()) {
                    isSending = false;
                    return;
                }
            }
            done.complete(null);
        });
    }

    long number() {
        return end.getNumber();
    }

    /** Completes when all participants have applied the end. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** Makes the id idle. To be written only when the ending is done. */
    TransactionOperation finish() {
        return finish;
    }
}
